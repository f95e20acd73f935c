package split

import (
	"strings"

	"example.org/hotline/ops/input/reading/values"
)

// This file finds the words that are new in almost each line of a log: identifiers, and the users
// that an attacker guesses. A skeleton that kept them would serve only one line.

// endOfIdentifier returns the end of the identifier that begins at index i, or 0. The letters and
// digits there end at index end.
func endOfIdentifier(line string, i, end int) int {
	const shortest, lengthOfUUID = 12, 36
	switch {
	case end-i == 8 && len(line)-i >= lengthOfUUID && isUUID(line[i:i+lengthOfUUID]):
		end = i + lengthOfUUID
	case end-i < shortest || !looksRandom(line[i:end]):
		return 0
	}

	rest := strings.TrimPrefix(line[end:], `"`)
	isName := rest != "" && (rest[0] == ':' || rest[0] == '=')
	goesOn := i > 0 && line[i-1] == '.' || end < len(line) && (isInWord[line[end]] || line[end] == '.')
	if isName || goesOn {
		return 0
	}
	return end
}

func isUUID(text string) bool {
	for i := range len(text) {
		isHyphen := i == 8 || i == 13 || i == 18 || i == 23
		if isHyphen != (text[i] == '-') || !isHyphen && !(isInAddress[text[i]] && isInWord[text[i]]) {
			return false
		}
	}
	return true
}

// looksRandom reports whether a word has both letters and digits, or more capitals within it than
// a name has.
func looksRandom(word string) bool {
	digits, capitals := 0, 0
	for i := range len(word) {
		if values.IsDigit(word[i]) {
			digits++
		} else if i > 0 && word[i] <= 'Z' {
			capitals++
		}
	}
	return 0 < digits && digits < len(word) || 3 <= capitals && capitals < len(word)-1
}

// endOfUser returns the end of the user's name that begins at index i in a line of sshd, or 0.
func endOfUser(line string, i int) int {
	before, follows := line[:i], " "
	switch {
	case strings.HasSuffix(before, " password for "):
		follows = " from "
	case !strings.HasSuffix(before, "nvalid user ") && !strings.HasSuffix(before, " authenticating user "):
		return 0
	}

	end := i
	for end < len(line) && (isInWord[line[end]] || strings.IndexByte("._-", line[end]) >= 0) {
		end++
	}
	if !strings.HasPrefix(line[end:], follows) || values.MayBeAddress(line[i:end]) {
		return 0
	}
	return end
}
