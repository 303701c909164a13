"""Decides whether the value of a call can affect a node, by following it through the source.

Trying other values would miss the one in a million that matters. So the value is followed instead:
into the expressions around it, the variables that it is assigned to, the functions that it is
passed to or returned from, and the statements that run only under a condition on it. It affects a
node if it reaches a field, a field's default, a method such as `send`, or a jump past one.
The order of statements is ignored, and functions and attributes are matched by name.

This is taint analysis with a work list. The list holds pieces of syntax: expressions whose value
may vary, and statements that may or may not run. For `x = random()` and `if x > 0.5: self.send(m)`,
the call leads to the read of `x`, that to the comparison, and that to the statement which sends.
Each piece is followed once, so the analysis ends.
"""

import ast
from collections.abc import Iterable, Iterator
from types import UnionType

from playground.protocol.accidents.sources import name_callee

_Function = ast.FunctionDef | ast.Lambda

_Definition = _Function | ast.ClassDef

_Assignment = ast.Assign | ast.AugAssign | ast.AnnAssign | ast.NamedExpr

_PRINTERS = frozenset({"print", "pprint", "debug", "info", "warning", "error", "sleep"})
"""The functions and methods from which an argument does not come back into the program."""


def affects_node(call: ast.Call, trees: Iterable[ast.Module]) -> bool:
    """Return whether a call's value can affect a node. `trees` are the protocol's files."""
    flow = _Flow(trees)
    todo: list[ast.AST] = [call]
    if isinstance(flow.parents.get(call), ast.Expr):  # it changes its argument, as `shuffle` does
        todo += [use for argument in call.args for use in flow.follow_store(argument)]
    seen: set[ast.AST] = set()
    while todo and not flow.is_node_affected:
        if (node := todo.pop()) not in seen:
            seen.add(node)
            todo += flow.follow(node)
    return flow.is_node_affected


class _Flow:
    """The dependencies in a protocol's files. Each `follow` method yields the syntax that depends
    directly on its argument, and sets `is_node_affected` if that is a role's state or effect.
    """

    def __init__(self, trees: Iterable[ast.Module]) -> None:
        self.is_node_affected = False
        self._nodes = [node for tree in trees for node in ast.walk(tree)]
        self.parents = {child: n for n in self._nodes for child in ast.iter_child_nodes(n)}

    def follow(self, node: ast.AST) -> Iterator[ast.AST]:
        """Follow an expression whose value varies, or a statement that may or may not run."""
        if isinstance(node, ast.stmt):
            yield from self._follow_statement(node)
            return
        # The order matters: a call, `:=`, `yield`, `and`, `or` and `x if c else y` are expressions
        # too. The last case takes all other expressions, and a call whose function is what varies.
        match parent := self.parents.get(node):
            case ast.Call() if node is not parent.func:
                yield from self._follow_argument(parent, node)
            case ast.Assign() | ast.AugAssign() | ast.AnnAssign() | ast.NamedExpr():
                yield from self._follow_assignment(parent)
            case ast.Return() | ast.Yield() | ast.YieldFrom():
                yield from self._follow_result(parent)
            case ast.arguments():  # a default value
                yield from self._follow_parameters(self.parents[parent], parent.args)
            case ast.For() | ast.comprehension():
                yield from self.follow_store(parent.target)
                # The iterable also decides how often a loop's body runs.
                yield from parent.body if isinstance(parent, ast.For) else [parent]
            case ast.If() | ast.While() | ast.Match() | ast.match_case():
                yield from self._list_branches(parent)
                yield from self._follow_captures(parent)
            case ast.BoolOp() | ast.IfExp():  # as in `lucky and self.send(...)`
                yield parent
                yield from self._follow_conditional_calls(parent, node)
            case ast.Assert():  # it may raise, and so skip the rest of its function
                yield parent
            case ast.expr() | ast.keyword():
                yield parent

    def _list_branches(self, choice: ast.AST) -> list[ast.AST]:
        """Return the statements in all branches of an `if`, `while`, `match` or `case`."""
        # Only a `match` has cases. The others are treated as their own single case.
        cases = getattr(choice, "cases", [choice])
        return [part for case in cases for part in (*case.body, *getattr(case, "orelse", ()))]

    def _follow_captures(self, choice: ast.AST) -> Iterator[ast.AST]:
        """Follow the subject of a `match` into the variables that its patterns bind."""
        patterns = [case.pattern for case in getattr(choice, "cases", ())]
        names = {getattr(part, "name", None) for each in patterns for part in ast.walk(each)}
        function = self._find_enclosing(choice, _Function) or choice
        return (node for node in ast.walk(function) if _name_read(node) in names)

    def _follow_conditional_calls(self, choice: ast.expr, condition: ast.AST) -> Iterator[ast.AST]:
        """Follow the calls that a condition guards in an `and`, `or` or conditional expression that
        stands as a statement.
        """
        parts = [*ast.iter_child_nodes(choice)]
        is_condition = isinstance(choice, ast.BoolOp) or condition is parts[0]
        if is_condition and isinstance(self.parents[choice], ast.Expr):
            for part in parts[parts.index(condition) + 1 :]:
                yield from self._follow_effect(part)

    def _follow_statement(self, statement: ast.stmt) -> Iterator[ast.AST]:
        """Follow a statement that may or may not run."""
        match statement:
            case ast.Assign() | ast.AugAssign() | ast.AnnAssign():
                yield from self._follow_assignment(statement)
            case ast.Expr(value):
                yield from self._follow_effect(value)
            case ast.Return() | ast.Raise() | ast.Assert():
                yield from self._follow_result(statement)
                yield from self._list_skipped(statement, _Function)
            case ast.Break() | ast.Continue():
                yield from self._list_skipped(statement, ast.For | ast.While)
            case _:  # a compound statement takes all those inside it along
                yield from (part for part in ast.walk(statement) if isinstance(part, ast.stmt))

    def _list_skipped(self, jump: ast.stmt, kind: type | UnionType) -> list[ast.stmt]:
        """Return the statements that a jump out of a function or loop may skip."""
        block = self._find_enclosing(jump, kind)
        inside = [part for part in ast.walk(block or jump) if isinstance(part, ast.stmt)]
        is_loop = isinstance(block, ast.For | ast.While)  # its earlier lines might have run again
        return [part for part in inside if is_loop or part.lineno > jump.lineno]

    def _follow_effect(self, call: ast.AST) -> Iterator[ast.AST]:
        """Follow a call that is made for its effect, and that may or may not be made."""
        if isinstance(call, ast.Call):
            functions = self._find_functions(call)
            yield from (statement for function in functions for statement in function.body)
            if not functions:
                yield from self._follow_foreign_call(call)

    def _follow_argument(self, call: ast.Call, argument: ast.AST) -> Iterator[ast.AST]:
        """Follow an argument into each function that the call may mean."""
        functions = self._find_functions(call)
        for function in functions:
            parameters = _match_parameters(function, call, argument)
            yield from self._follow_parameters(function, parameters)
        if not functions:
            yield from self._follow_foreign_call(call)

    def _follow_foreign_call(self, call: ast.Call) -> Iterator[ast.AST]:
        """Follow a call of a function whose source is not among the files."""
        receiver = call.func.value if isinstance(call.func, ast.Attribute) else None
        if receiver and self._is_role(receiver):  # an inherited method, such as `self.send`
            self.is_node_affected = True
        elif name_callee(call) not in _PRINTERS:
            yield call
            if receiver and isinstance(self.parents[call], ast.Expr):  # as in `found.append(x)`
                yield from self.follow_store(receiver)

    def _follow_parameters(self, function: ast.AST, given: list[ast.arg]) -> Iterator[ast.AST]:
        """Follow some parameters of a function to the places where it reads them."""
        names = {parameter.arg for parameter in given} - {"self"}
        return (node for node in ast.walk(function) if _name_read(node) in names)

    def _follow_result(self, statement: ast.AST) -> Iterator[ast.AST]:
        """Follow what a statement returns to every use of its function."""
        if name := getattr(self._find_enclosing(statement, _Function), "name", None):
            yield from self._list_reads(name)

    def _follow_assignment(self, assignment: _Assignment) -> Iterator[ast.AST]:
        if isinstance(assignment, ast.NamedExpr):
            yield assignment
        holder = self.parents[assignment]
        if isinstance(assignment, ast.AnnAssign) and _has_fields(holder):  # a field's default
            self.is_node_affected |= "ClassVar" not in ast.unparse(assignment.annotation)
        targets = assignment.targets if isinstance(assignment, ast.Assign) else [assignment.target]
        for target in targets:
            yield from self.follow_store(target)

    def follow_store(self, target: ast.AST) -> Iterator[ast.AST]:
        """Follow a value into the variable, attribute or container that it is put in."""
        match target:
            case ast.Name(id=name):
                reads = self._list_reads(name, self._find_scope(target, name))
                # `self.x` reads this `x` only if it is assigned in the body of a class.
                is_member = isinstance(self._find_enclosing(target, _Definition), ast.ClassDef)
                yield from (read for read in reads if is_member or not _is_own_attribute(read))
            case ast.Attribute(value=owner) if self._is_role(owner):
                # Fields hold immutable values, so only an assignment changes one.
                self.is_node_affected |= isinstance(target.ctx, ast.Store)
            case ast.Attribute(attr=name):
                yield from self._list_reads(name)
            case ast.Subscript(value=inner) | ast.Starred(value=inner):
                yield from self.follow_store(inner)
            case ast.Tuple(elts=parts) | ast.List(elts=parts):
                yield from (use for part in parts for use in self.follow_store(part))

    def _list_reads(self, name: str, scope: ast.AST | None = None) -> Iterator[ast.AST]:
        """Yield the reads of a function's variable, or of a global name or attribute."""
        for node in ast.walk(scope) if scope else self._nodes:
            if _name_read(node) == name and self._find_scope(node, name) is scope:
                yield node
            if scope:  # a local variable is no attribute, and cannot be imported
                continue
            match node:
                case ast.Attribute(attr=attribute, ctx=ast.Load()) if attribute == name:
                    yield node
                case ast.alias(name=imported, asname=str(alias)) if imported == name:
                    yield from (read for read in self._nodes if _name_read(read) == alias)

    def _find_scope(self, node: ast.AST, name: str) -> ast.AST | None:
        """Return the function to which a variable belongs, or None for a global one."""
        while function := self._find_enclosing(node, _Function):
            parts = list(ast.walk(function))
            if any(isinstance(part, ast.Global) and name in part.names for part in parts):
                return None
            if any(_name_bound(part) == name for part in parts):
                return function
            node = function
        return None

    def _find_functions(self, call: ast.Call) -> list[ast.FunctionDef]:
        """Return the functions that a call may mean: methods only if it is made on `self`."""
        is_method = _is_own_attribute(call.func)
        name = name_callee(call)
        named = [n for n in self._nodes if isinstance(n, ast.FunctionDef) and n.name == name]
        return [f for f in named if isinstance(self.parents[f], ast.ClassDef) == is_method]

    def _is_role(self, node: ast.expr) -> bool:
        """Return whether this is `self`, except in a class without bases, such as a stopwatch."""
        holder = self._find_enclosing(node, ast.ClassDef)
        return _is_self(node) and (holder is None or _has_fields(holder))

    def _find_enclosing(self, node: ast.AST, kind: type | UnionType) -> ast.AST | None:
        parent = self.parents.get(node)
        while parent and not isinstance(parent, kind):
            parent = self.parents.get(parent)
        return parent


def _match_parameters(function: ast.FunctionDef, call: ast.Call, given: ast.AST) -> list[ast.arg]:
    """Return the parameter that gets an argument, or all of them if that is unclear."""
    every = [node for node in ast.walk(function.args) if isinstance(node, ast.arg)]
    if isinstance(given, ast.keyword):
        return [parameter for parameter in every if parameter.arg == given.arg] or every
    position = next(k for k, argument in enumerate(call.args) if argument is given)
    is_static = any(_name_read(each) == "staticmethod" for each in function.decorator_list)
    takes_self = _is_own_attribute(call.func) and not is_static
    positional = function.args.args[1:] if takes_self else function.args.args
    return positional[position : position + 1] or every


def _has_fields(holder: ast.AST) -> bool:
    """Return whether this is a class that may be a role or a record: one with a base."""
    return isinstance(holder, ast.ClassDef) and bool(holder.bases)


def _is_self(node: ast.expr) -> bool:
    return _name_read(node) == "self" or name_callee(node) == "super"


def _is_own_attribute(node: ast.AST) -> bool:
    return isinstance(node, ast.Attribute) and _is_self(node.value)


def _name_read(node: ast.AST) -> str:
    """Return the variable that a node reads, or ""."""
    return node.id if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load) else ""


def _name_bound(node: ast.AST) -> str:
    """Return the variable or parameter that a node binds, or ""."""
    if isinstance(node, ast.arg):
        return node.arg
    return node.id if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store) else ""
