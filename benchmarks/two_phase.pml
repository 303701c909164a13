/* The model `two_phase` of tests/model_checker/models.py, for Spin: messages stay once they are sent.
 *
 * spin -DN=7 -a -o2 two_phase.pml && cc -O2 -DSAFETY -DNOREDUCE -o pan pan.c && ./pan -E
 */

mtype = { working, prepared, committed, aborted };

mtype manager[N] = working;
mtype coordinator = working;
bool voted[N], counted[N];
byte votes;

active [N] proctype ResourceManager() {
    do
    :: d_step { manager[_pid] == working -> manager[_pid] = prepared; voted[_pid] = true }
    :: d_step { manager[_pid] == working -> manager[_pid] = aborted }
    :: d_step { coordinator == working && voted[_pid] && !counted[_pid] -> counted[_pid] = true; votes++ }
    :: d_step { coordinator == committed -> assert(manager[_pid] != aborted); manager[_pid] = committed }
    :: d_step { coordinator == aborted -> assert(manager[_pid] != committed); manager[_pid] = aborted }
    od
}

active proctype Coordinator() {
    do
    :: d_step { coordinator == working && votes == N -> coordinator = committed }
    :: d_step { coordinator == working -> coordinator = aborted }
    od
}
