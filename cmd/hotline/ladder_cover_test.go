package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/technician"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/network"
)

// Promise: a script's ladder undoes no cover from the desk, unless the script says so.
func TestScriptKeepsCovers(t *testing.T) {
	authority := startParties(t, 2).Party("XA").Officer("A1")
	s := openSession(t, authority)
	submit := func(days, rotaName string, args ...string) error {
		file := filepath.Join(t.TempDir(), "ladder.toml")
		rungs := strings.NewReplacer("XA-R1", "XA-L1", `["XA-O1"]`, `["`+rotaName+`"]`).Replace(technician.SmallLadder)
		must(t, os.WriteFile(file, []byte("days = "+days+"\n"+rungs+`
			[[officer]]
			name = "XA-L2"
			channels = ["ntfy"]
			[[rota]]
			name = "`+rotaName+`"
			zone = "UTC"
			[[rota.shift]]
			days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
			from = "00:00"
			until = "00:00"
			officers = ["XA-O1", "XA-L2"]`), 0o600))
		return runAt(t.Context(), commandAt(s), append([]string{"ladder", "submit", file}, args...)...)
	}
	must(t, submit("20", "desk"))
	must(t, submit("21", "desk"))

	l, err := s.Connection().LadderOf(t.Context(), 0)
	must(t, err)
	const day = 24 * 60 * rota.Minute
	desk := rota.Unpack(l, 0)[0]
	desk.Set(rota.Watch{From: l.From + 5*day, Until: l.From + 6*day, Officers: []string{"XA-L1", "XA-O1"}, Covered: true})
	l.Number, l.Rotas = l.Number+1, []hotline.Rota{rota.Pack(desk)}
	_, _, err = authority.Say(t.Context(), network.Letter{Kind: hotline.KindLadder, Precedence: hotline.Routine, Body: l})
	must(t, err)

	for _, err := range []error{submit("20", "desk"), submit("2", "desk"), submit("20", "other")} {
		if err == nil || fault.Explain(err).Code != string(fault.CodeStopped) {
			t.Fatalf("got %v", err)
		}
	}
	wantLogged(t, s, 3, hotline.KindLadder)
	must(t, submit("20", "desk", "--yes"))
}
