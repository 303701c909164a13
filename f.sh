p=$1; shift; a=(); for s in "$@"; do a+=(--set "$s"); done
o=$(timeout 20 playground fuzz $p "${a[@]}" --time ${T:-2.5} --jobs 1 --seed 7 2>&1); rc=$?
echo "== $p $* rc=$rc $(echo "$o" | sed -n 2p | cut -c1-70)"; [ $rc != 0 ] && echo "$o" | cut -c1-200 | head -45; true
