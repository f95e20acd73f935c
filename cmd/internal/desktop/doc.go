// Package desktop opens a desk in the browser of whoever runs a program.
package desktop
