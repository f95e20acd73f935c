package query

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/ops/officer/fault"
)

// Files returns the files that drafts and recent statements name, newest first.
func (s *Connection) Files(ctx context.Context) ([]desk.FileView, error) {
	return s.listFiles(ctx, desk.FilesRequest{})
}

// AllFiles is like Files, but adds the old files, and those that are gone.
func (s *Connection) AllFiles(ctx context.Context) ([]desk.FileView, error) {
	return s.listFiles(ctx, desk.FilesRequest{All: true})
}

// File returns what our group has of a sealed file of any age, or nil if it tells of none.
func (s *Connection) File(ctx context.Context, sealed hotline.ID) (*desk.FileView, error) {
	list, err := s.listFiles(ctx, desk.FilesRequest{Sealed: &sealed})
	if i := slices.IndexFunc(list, func(v desk.FileView) bool { return v.Sealed == sealed }); i >= 0 {
		return &list[i], nil
	}
	return nil, err
}

func (s *Connection) listFiles(ctx context.Context, request desk.FilesRequest) (list []desk.FileView, err error) {
	err = s.Client.Stream(ctx, &desk.Request{Files: &request}, func(r *desk.Reply) error {
		if r.File == nil || len(list) >= hotline.MaxFileTags*hotline.MaxParties {
			return fault.BadAnswer("no file")
		}
		list = append(list, *r.File)
		return nil
	})
	if request != (desk.FilesRequest{}) && hotline.CodeOf(err) == hotline.CodeMalformed && len(list) == 0 {
		return s.Files(ctx) // a node of 0.13 has only the recent files
	}
	return list, err
}

// IsNotOnOurNodes reports whether err says that a file has not arrived, or is gone.
func IsNotOnOurNodes(err error) bool {
	reason, _ := fault.ReasonAndID(err)
	return reason == "file-waits" || strings.HasPrefix(reason, "file-gone-")
}

// FileGone returns the failure that tells an officer why a file will not come.
func FileGone(why files.Gone) error {
	const hint = "hotline send text --to PARTY asks another party for the file; a backup may have it too"
	switch why {
	case files.Removed:
		return fault.Say(hotline.CodeNotFound, hint, "file-gone-removed")
	case files.Expired:
		return fault.Say(hotline.CodeNotFound, hint, "file-gone-expired")
	case files.Yielded:
		return fault.Say(hotline.CodeNotFound, hint, "file-gone-yielded")
	case files.NeverArrived:
		return fault.Say(hotline.CodeNotFound, hint, "file-gone-never-arrived")
	}
	return fault.Say(hotline.CodeNotFound, hint, "file-gone-missing")
}
