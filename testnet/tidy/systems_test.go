package tidy

import (
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"example.org/hotline/testnet/long"
)

// Promise: the programs of officers and auditors compile for Windows and macOS. The test checks all
// types without making machine code, which would take minutes.
func TestProgramsFitOtherSystems(t *testing.T) {
	t.Parallel()
	long.Test(t, "reads the sources of all libraries")
	for _, system := range []string{"GOOS=windows GOARCH=amd64", "GOOS=darwin GOARCH=arm64"} {
		t.Run(system, func(t *testing.T) {
			cfg := &packages.Config{Dir: repositoryRoot(t), Env: slices.Concat(os.Environ(), []string{"CGO_ENABLED=0"}, strings.Fields(system))}
			cfg.Mode = packages.NeedName | packages.NeedImports | packages.NeedDeps
			var own []string // functions of the other packages are not read
			packages.Visit(load(t, cfg, modulePath+"/cmd/hotline", modulePath+"/cmd/hotline-audit"), nil, func(p *packages.Package) {
				if strings.HasPrefix(p.PkgPath, modulePath+"/") {
					own = append(own, p.PkgPath)
				}
			})
			cfg.Mode |= packages.NeedCompiledGoFiles | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo | packages.NeedTypesSizes
			packages.Visit(load(t, cfg, own...), nil, func(p *packages.Package) {
				for _, fault := range p.Errors {
					t.Error(fault)
				}
			})
		})
	}
}

func load(t *testing.T, cfg *packages.Config, patterns ...string) []*packages.Package {
	t.Helper()
	list, err := packages.Load(cfg, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	return list
}
