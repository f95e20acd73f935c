package sensors

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/ops/node/internal/confine"
)

// Parser is the name of the sensors' parser for confine.Serve.
const Parser = "sensor"

const (
	// maxSetAside limits a sensor's file of lines that crash the parser, in bytes.
	maxSetAside = 64 << 20
	// stopGrace is how long a stopping node waits for a child's open hits, to save them.
	stopGrace = 2 * time.Second
)

// process is the child that parses one sensor's lines.
type process struct {
	*confine.Child
	name, asidePath string
	ctx             context.Context // of the loop that follows the sensor
}

// newProcess returns the process for a sensor, or nil if parsers are not confined.
func (tl *Tailer) newProcess(sensor string) *process {
	if tl.Confine == nil {
		return nil
	}
	return &process{Child: tl.Confine(Parser), name: sensor,
		asidePath: filepath.Join(tl.Config.Data, "sensor-"+sensor+".set-aside")}
}

// runUntil lets the child work until shortly after ctx has ended, or until stop is called.
func (p *process) runUntil(ctx context.Context) (stop func()) {
	if p == nil {
		return func() {}
	}
	var cancel context.CancelFunc
	p.ctx, cancel = context.WithCancel(context.WithoutCancel(ctx))
	forget := context.AfterFunc(ctx, func() { time.AfterFunc(stopGrace, cancel) })
	return func() { forget(); cancel(); p.Stop() }
}

func (p *process) Call(parts ...[]byte) (reply []byte, crashed bool, err error) {
	reply, err = p.Child.Call(p.ctx, parts...)
	return reply, errors.Is(err, confine.ErrCrashed), err
}

// SetAside only logs a failure: the sensor's own file still has the lines, and those behind them
// must not wait.
func (p *process) SetAside(lines []byte, cause error) {
	p.Log.Error("lines of a sensor stop its parser, and are set aside", "sensor", p.name, "file", p.asidePath, "why", cause)
	if err := appendWithin(p.asidePath, lines, maxSetAside); err != nil {
		p.Log.Error("the lines are skipped, but not kept", "sensor", p.name, "why", err)
	}
}

func appendWithin(path string, data []byte, limit int64) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err == nil && info.Size()+int64(len(data)) > limit {
		err = fmt.Errorf("%s is full", path)
	}
	if err == nil {
		_, err = f.Write(data)
	}
	return errors.Join(err, f.Close())
}

// hasSetAside reports whether lines wait for a person. p may be nil.
func (p *process) hasSetAside() bool {
	if p == nil {
		return false
	}
	_, err := os.Stat(p.asidePath)
	return err == nil
}
