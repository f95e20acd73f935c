package instrument

import (
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// IsBackupOfAnotherConvention reports whether a backup's documents show that it is not of this
// convention. Its log cannot show that, because the logs of a party's conventions have one name.
func IsBackupOfAnotherConvention(dir string, convention hotline.ID) bool {
	docs, err := ceremony.LoadDocuments(filepath.Join(dir, hotline.BackupDocuments), hotline.ID{})
	return err == nil && docs.Convention() != nil && docs.Convention().ID != convention
}
