package sensors

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"example.org/hotline/crypto/keys"
)

const (
	// lossAlarmTime is how long an alarm lasts after lines of a sensor were lost or unusable.
	lossAlarmTime = time.Hour
	// lossSaveInterval limits the writes for a sensor whose every line is unusable.
	lossSaveInterval = time.Minute
)

// loss is the latest occurrence of one way to miss lines.
type loss struct {
	Text string    `json:"text"`
	At   time.Time `json:"at"`
}

// losses are the alarms about lines that will not be read again. They are kept in a file, because
// a restarted node could not find them anew.
type losses struct {
	Broken loss `json:"broken,omitzero"`
	Gap    loss `json:"gap,omitzero"`
}

// lossFile holds a sensor's losses. The file exists only while there are any.
type lossFile struct {
	losses
	path  string
	saved losses
}

func (f *lossFile) load() error {
	data, err := os.ReadFile(f.path)
	if err == nil {
		err = json.Unmarshal(data, &f.saved)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s: %w", f.path, err)
	}
	f.losses = f.saved
	return nil
}

// expireAndSave ends the alarms that have lasted long enough, and saves the others.
func (f *lossFile) expireAndSave(now time.Time) error {
	for _, l := range []*loss{&f.Broken, &f.Gap} {
		if now.Sub(l.At).Abs() >= lossAlarmTime { // the clock may have been set back
			*l = loss{}
		}
	}
	if f.Broken.At.Sub(f.saved.Broken.At).Abs() < lossSaveInterval && f.Gap == f.saved.Gap {
		return nil
	}
	data, err := json.Marshal(f.losses)
	if f.losses == (losses{}) {
		err = os.RemoveAll(f.path)
	} else if err == nil {
		err = keys.Replace(f.path, data, 0o600)
	}
	if err == nil {
		f.saved = f.losses
	}
	return err
}
