package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// A fault is one small change to one place in the code.
type fault struct {
	name   string // "FILE:LINE:COLUMN KIND FUNCTION: CODE"
	source *source
	line   int
	start  int // offsets of the code that the fault wraps
	end    int
	before string // goes before that code; %d stands for the number of the fault
	after  string
	// operator is the offset of the comparison whose bound moves. A comma replaces it.
	operator int
	number   int // from 1, among the faults that were drawn
}

// A source is one Go file.
type source struct {
	pkg  string // import path
	path string // relative to the module
	text []byte
	file *ast.File
	set  *token.FileSet
	info *types.Info
}

func (s *source) offset(pos token.Pos) int { return s.set.Position(pos).Offset }

var (
	errorType        = types.Universe.Lookup("error").Type()
	comparisons      = map[token.Token]string{token.LSS: "Less", token.LEQ: "AtMost", token.GTR: "Greater", token.GEQ: "AtLeast"}
	messageArguments = types.NewSlice(types.NewInterfaceType(nil, nil))
)

// finder collects the faults of one function. An outer fault comes before those inside it.
type finder struct {
	*source
	function string
	faults   []*fault
	// kept holds calls that must not become expressions, such as those after go and defer.
	kept map[*ast.CallExpr]bool
}

// findFaults returns every fault that can be planted in the functions of a file.
func findFaults(s *source) []*fault {
	f := finder{source: s, kept: map[*ast.CallExpr]bool{}}
	for _, decl := range s.file.Decls {
		if function, ok := decl.(*ast.FuncDecl); ok {
			f.function = function.Name.Name
			ast.PreorderStack(function, nil, f.visit)
		}
	}
	return f.faults
}

func (f *finder) visit(node ast.Node, stack []ast.Node) bool {
	switch n := node.(type) {
	case *ast.IfStmt:
		f.addCondition(n.Cond, n.Body.List)
	case *ast.SwitchStmt:
		for _, clause := range n.Body.List {
			if clause := clause.(*ast.CaseClause); n.Tag == nil && len(clause.List) == 1 {
				f.addCondition(clause.List[0], clause.Body)
			}
		}
	case *ast.ReturnStmt:
		if len(n.Results) == 1 && types.Identical(f.info.TypeOf(n.Results[0]), types.Typ[types.Bool]) {
			f.addCondition(n.Results[0], nil)
		}
	case *ast.BinaryExpr:
		if name, ok := comparisons[n.Op]; ok && !f.isConstant(n) {
			f.add("bound", n, "planted."+name+"(%d, ", ")").operator = f.offset(n.OpPos)
		}
	case *ast.DeferStmt:
		f.kept[n.Call] = true
	case *ast.GoStmt:
		f.kept[n.Call] = true
	case *ast.ExprStmt:
		if call, ok := n.X.(*ast.CallExpr); ok && f.mayDrop(call) && holdsStatements(stack[len(stack)-1]) {
			f.kept[call] = true
			f.add("call", n, "if !planted.On(%d) { ", " }")
		}
	case *ast.CallExpr:
		if f.mayDrop(n) && types.Identical(f.info.TypeOf(n), errorType) {
			f.add("call", n, "planted.Call(%d, func() error { return ", " })")
		}
	}
	return true
}

// addCondition negates a condition. If the body returns an error, each reason for that error is a
// check that can be dropped.
func (f *finder) addCondition(condition ast.Expr, body []ast.Stmt) {
	if f.isConstant(condition) {
		return
	}
	f.add("negate", condition, "planted.Negate(%d, ", ")")
	if f.returnsError(body) {
		f.addChecks(condition)
	}
}

func (f *finder) addChecks(condition ast.Expr) {
	if or, ok := condition.(*ast.BinaryExpr); ok && or.Op == token.LOR {
		f.addChecks(or.X)
		f.addChecks(or.Y)
		return
	}
	f.add("check", condition, "planted.Check(%d, ", ")")
}

func (f *finder) returnsError(body []ast.Stmt) bool {
	if len(body) == 0 {
		return false
	}
	last, ok := body[len(body)-1].(*ast.ReturnStmt)
	if !ok || len(last.Results) == 0 {
		return false
	}
	result := f.info.Types[last.Results[len(last.Results)-1]]
	return !result.IsNil() && types.AssignableTo(result.Type, errorType)
}

func (f *finder) isConstant(e ast.Expr) bool { return f.info.Types[e].Value != nil }

// mayDrop spares calls that only make an error or a message: the check before them is the fault to
// plant. It also spares locks, because half of a lock crashes at once, which would flatter the
// tests.
func (f *finder) mayDrop(call *ast.CallExpr) bool {
	if f.kept[call] || f.info.Types[call.Fun].IsType() {
		return false
	}
	callee := typeutil.Callee(f.info, call)
	if callee == nil {
		return true
	}
	if callee.Pkg() == nil {
		return callee.Name() != "panic" // a function may need it as its last statement
	}
	if s, ok := callee.Type().(*types.Signature); ok && s.Variadic() &&
		types.Identical(s.Params().At(s.Params().Len()-1).Type(), messageArguments) {
		return false
	}
	return callee.Pkg().Path() != "errors" && callee.Pkg().Path() != "sync"
}

func holdsStatements(n ast.Node) bool {
	switch n.(type) {
	case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause:
		return true
	}
	return false
}

func (f *finder) add(kind string, n ast.Node, before, after string) *fault {
	at := f.set.Position(n.Pos())
	added := &fault{source: f.source, line: at.Line, start: at.Offset, end: f.offset(n.End()), before: before, after: after}
	code := strings.Join(strings.Fields(string(f.text[added.start:added.end])), " ")
	added.name = fmt.Sprintf("%s:%d:%d %s %s: %.120s", f.path, at.Line, at.Column, kind, f.function, code)
	f.faults = append(f.faults, added)
	return added
}

// plant returns the file with a switch for each of the faults, which must be in the order of
// findFaults. Every line keeps its number.
func (s *source) plant(faults []*fault, switchPackage string) []byte {
	type edit struct {
		offset, order int
		text          string
		replaces      int // bytes
	}
	edits := []edit{{offset: s.offset(s.file.Name.End()), text: fmt.Sprintf("; import %q", switchPackage)}}
	for i, f := range faults {
		// Where faults share an offset, the longer one opens first and closes last.
		order := (len(s.text)-(f.end-f.start))*len(faults) + i + 1
		edits = append(edits, edit{f.start, order, fmt.Sprintf(f.before, f.number), 0}, edit{f.end, -order, f.after, 0})
		if f.operator != 0 {
			width := 1
			if s.text[f.operator+1] == '=' {
				width = 2
			}
			edits = append(edits, edit{f.operator, 0, ",", width})
		}
	}
	slices.SortFunc(edits, func(a, b edit) int { return cmp.Or(a.offset-b.offset, a.order-b.order) })
	var out []byte
	done := 0
	for _, e := range edits {
		out = append(out, s.text[done:e.offset]...)
		out = append(out, e.text...)
		done = e.offset + e.replaces
	}
	return append(out, s.text[done:]...)
}
