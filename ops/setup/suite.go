package setup

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// unstatedSuite is the suite assumed for a party without a version file. Releases that wrote no
// such file support suite 2.
const unstatedSuite = hotline.Suite2

// suiteAdds describes, for the people at the ceremony, what each suite adds to the one before.
var suiteAdds = map[uint64]string{
	hotline.Suite2: "questions, seats, contacts, lists of networks, files, parties without nodes",
	hotline.Suite3: "requests with outcomes, coded advice, advisers, readers, questions to more than 24 parties",
}

// chooseProtocolSuite returns the suite for a new convention: the one requested, or else the newest
// that all parties support. It prints the reason, and what an older suite lacks.
func (x *exchange) chooseProtocolSuite(otherPartyRoots []*ceremony.PublicKey) uint64 {
	common := uint64(hotline.MaxSuite)
	var limits []string
	for _, other := range otherPartyRoots {
		v, err := x.peerProgram(hotline.Party(other.Name))
		switch {
		case err != nil:
			common = min(common, unstatedSuite)
			limits = append(limits, "no public folder of "+other.Name+" names its suites")
		case v.Suite < hotline.MaxSuite:
			common = min(common, v.Suite)
			limits = append(limits, "the program of "+other.Name+" speaks "+hotline.FormatSuiteList(v.Suite))
		}
	}
	suite, why := common, strings.Join(limits, "; ")
	switch {
	case x.directoryFile.Post != "" &&
		(x.Given.Suite == hotline.Suite1 || common == hotline.Suite1 && x.Given.Suite == 0):
		suite, why = hotline.Suite2, "a party without nodes needs it"
	case x.Given.Suite != 0:
		suite, why = x.Given.Suite, "you asked for it"
	case why == "":
		why = "it is the newest, and every party's program speaks it"
	}
	x.People.Tell("    The convention gets suite %d: %s.", suite, why)
	if suite > common && len(limits) > 0 {
		x.People.Tell("    WARNING: %s. A program refuses a suite that it does not speak.", strings.Join(limits, "; "))
	}
	for later := suite + 1; later <= hotline.MaxSuite; later++ {
		x.People.Tell("    It lacks what suite %d adds: %s.", later, suiteAdds[later])
	}
	if suite < hotline.MaxSuite {
		x.People.Tell("    Once every party runs a program that speaks suite %d, an amendment brings it "+
			"(CONVENTION.md, Suites).", hotline.MaxSuite)
	}
	return suite
}
