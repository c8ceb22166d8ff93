"""Find the mutants of a C file with libclang, and write a copy of the file that holds all of them."""
import collections
import dataclasses
import re

from clang.cindex import Cursor, CursorKind as Kind, Diagnostic, Index, StorageClass, TypeKind  # type: ignore

COMPARISONS = {"==", "!=", "<", "<=", ">", ">="}
JUNCTIONS = {"&&", "||"}
LOGIC = JUNCTIONS | {"!"}
STATEMENT_HOLDERS = (Kind.COMPOUND_STMT, Kind.CASE_STMT, Kind.DEFAULT_STMT, Kind.LABEL_STMT)


@dataclasses.dataclass(eq=False)
class Mutant:
    file: str
    function: str
    line: int
    # The value `wrong` replaces the expression between these two byte offsets.
    start: int
    end: int
    wrong: str
    # The name has no line number, so that an excuse outlasts changes elsewhere in the file.
    name: str
    # The mutant's place among those of its file.
    number: int = 0

    @property
    def concerns_status(self) -> bool:
        return re.search(r"\bSTATUS_[A-Z]", self.name) is not None


class Finder:
    """Collects the mutants of one function."""

    def __init__(self, file: str, source: bytes, function: str):
        self.file = file
        self.source = source
        self.function = function
        self.found: list[Mutant] = []

    def text(self, start: int, end: int) -> str:
        without_comments = re.sub(r"/\*.*?\*/", "", self.source[start:end].decode(), flags=re.S)
        return " ".join(without_comments.split())

    def written(self, node: Cursor) -> str:
        return self.text(node.extent.start.offset, node.extent.end.offset)

    def operator(self, node: Cursor) -> str:
        """Return the operator as it stands in the file.  One that a macro wrote is not found, and so not mutated."""
        if node.kind in (Kind.BINARY_OPERATOR, Kind.CONDITIONAL_OPERATOR):
            left, right, *_ = node.get_children()
            return self.text(left.extent.end.offset, right.extent.start.offset)
        if node.kind == Kind.UNARY_OPERATOR:
            return self.text(node.extent.start.offset, next(node.get_children()).extent.start.offset)
        return ""

    def operands(self, node: Cursor, operator: str) -> list[Cursor]:
        node = bare(node)
        if self.operator(node) != operator:
            return [node]
        return [operand for part in node.get_children() for operand in self.operands(part, operator)]

    def add(self, node: Cursor, wrong: str) -> None:
        if self.written(node) in ("", "true", "false"):
            return
        start, end = node.extent.start, node.extent.end
        name = f"{self.function}: {self.written(node)} => {wrong}"
        self.found.append(Mutant(self.file, self.function, start.line, start.offset, end.offset, wrong, name))

    def force(self, node: Cursor, value: bool) -> None:
        """In `a && b`, each operand is forced true.  Only the whole is forced false, as any false operand does that."""
        node = bare(node)
        operator = self.operator(node)
        if operator == "!" and self.operator(bare(next(node.get_children()))) in JUNCTIONS:
            self.force(next(node.get_children()), not value)
            return

        parts = self.operands(node, operator) if operator in JUNCTIONS else []
        one_operand_decides = (operator == "&&") != value
        if one_operand_decides:
            parts = [part for part in parts if self.operator(part) in JUNCTIONS]
        for part in parts:
            self.force(part, value)
        if not parts:
            self.add(node, "true" if value else "false")

    def visit_decision(self, node: Cursor) -> None:
        self.force(node, True)
        self.force(node, False)
        self.visit_operands(node)

    def visit_operands(self, node: Cursor) -> None:
        """Find the decisions that are nested in a decision's operands, such as the arguments of a call."""
        node = bare(node)
        visit = self.visit_operands if self.operator(node) in LOGIC else self.visit
        for part in node.get_children():
            visit(part)

    def visit_discarded(self, node: Cursor) -> None:
        """Visit a statement.  Nobody reads its value, so only the decisions inside it have mutants."""
        node = bare(node)
        operator = self.operator(node)
        parts = list(node.get_children())
        if operator == "!" or (node.kind == Kind.CSTYLE_CAST_EXPR and node.type.kind == TypeKind.VOID):
            self.visit_discarded(parts[-1])
        elif operator in JUNCTIONS:
            self.visit_decision(parts[0])
            self.visit_discarded(parts[1])
        elif self.is_decision(node):
            self.visit_operands(node)
        else:
            self.visit(node)

    def is_decision(self, node: Cursor) -> bool:
        return self.operator(node) in COMPARISONS | LOGIC or (node.kind == Kind.CALL_EXPR and node.type.kind == TypeKind.BOOL)

    def loop_condition(self, node: Cursor, parts: list[Cursor]) -> Cursor:
        if node.kind == Kind.WHILE_STMT and self.written(node).startswith("while "):
            return parts[0]
        if node.kind == Kind.FOR_STMT and self.written(node).startswith("for "):
            for part in parts[:-1]:
                if self.text(node.extent.start.offset, part.extent.start.offset).count(";") == 1:
                    return part
        return None

    def visit(self, node: Cursor) -> None:
        operator = self.operator(node)
        called = node.spelling if node.kind == Kind.CALL_EXPR else ""
        is_constant = node.kind == Kind.VAR_DECL and node.storage_class == StorageClass.STATIC
        if called == "_ssert" or is_constant:
            return
        if self.is_decision(node):
            self.visit_decision(node)
            return

        parts = list(node.get_children())
        if called in ("_RY", "_HEN") and self.operator(bare(parts[-1])) != "?":
            self.add(parts[-1], "STATUS_OK")
        if operator == "?" or (node.kind == Kind.IF_STMT and self.written(node).startswith("if ")):
            self.visit_decision(parts.pop(0))
        elif (condition := self.loop_condition(node, parts)) is not None:
            # A loop's condition is never forced true, because an endless loop says nothing about the tests.
            parts.remove(condition)
            self.force(condition, False)
            self.visit_operands(condition)

        visit = self.visit_discarded if node.kind in STATEMENT_HOLDERS else self.visit
        for part in parts:
            visit(part)


def bare(node: Cursor) -> Cursor:
    """Remove parentheses and implicit conversions."""
    while node.kind in (Kind.PAREN_EXPR, Kind.UNEXPOSED_EXPR) and len(parts := list(node.get_children())) == 1:
        node = parts[0]
    return node


def find(file: str, source: bytes, flags: list[str]) -> list[Mutant]:
    # Three macros become calls of functions, so that clang gives their arguments plain positions.
    # The new names (_RY, _HEN and _ssert) are as long as the old ones, so no offset moves.
    plain = re.sub(r"\b(TRY|THEN|assert)\(", lambda macro: "_" + macro[0][1:], source.decode())
    header = ("/macros.h", "int _RY(...), _HEN(...), _ssert(...);")
    unit = Index.create().parse(file, ["-std=c23", *flags, "-w", "-include", header[0]], [(file, plain), header])
    if errors := [str(said) for said in unit.diagnostics if said.severity >= Diagnostic.Error]:
        raise ValueError("\n".join(errors))

    mutants = []
    for node in unit.cursor.get_children():
        if node.kind == Kind.FUNCTION_DECL and node.is_definition() and node.location.file.name == file:
            finder = Finder(file, source, node.spelling)
            finder.visit(node)
            mutants += sorted(finder.found, key=lambda mutant: mutant.start)

    seen: collections.Counter[str] = collections.Counter()
    for number, mutant in enumerate(mutants):
        mutant.number = number
        seen[mutant.name] += 1
        if seen[mutant.name] > 1:
            mutant.name += f" #{seen[mutant.name]}"
    return mutants


def instrumented(source: bytes, mutants: list[Mutant]) -> bytes:
    """Wrap each expression in a call of `mutant` (switches.h).  It is still evaluated once, with its side effects."""
    # Where several insertions share an offset, the closing ones come first, and then the widest expression opens.
    insertions = []
    for mutant in mutants:
        as_truth = "!!" if mutant.wrong in ("true", "false") else ""
        insertions.append((mutant.start, 1, -mutant.end, f"mutant({mutant.number}, {mutant.wrong}, {as_truth}("))
        insertions.append((mutant.end, 0, 0, "))"))

    for offset, _, _, text in sorted(insertions, reverse=True):
        source = source[:offset] + text.encode() + source[offset:]
    return source
