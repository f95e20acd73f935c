package tlog

import "os"

// lockDir only opens the directory: in a browser no other process shares the files.
func lockDir(dir string) (*os.File, error) { return os.Open(dir) }

func unlockDir(f *os.File) error { return f.Close() }
