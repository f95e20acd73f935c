// Package crawl holds the work of one test of package testnet: that a label follows the words
// through every way out of the real programs.
//
// XA sends XB marked words under each label. The test then submits each form of the desks with the
// values that they propose, and runs each verb that writes a file or a statement. On each
// screen, marked words must stand under a label that is as strict as their own, and the screens of
// a telephone must have none above its limit. The test takes the routes and verbs from the
// programs, so a new one fails it until it is crawled, or is listed in ways.go with the reason why
// not.
package crawl
