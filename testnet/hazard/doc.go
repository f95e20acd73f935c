// Package hazard lets a test meet what a program seldom meets on a developer's machine. Its three
// parts do not use each other:
//
//   - [WatchDisk] shows what a power cut would leave of a folder (powercut*.go).
//   - [ZIP], [Tar] and [Gzip] make small files that ask their reader for much work, and
//     [AllocatesWithin] checks what reading them allocates (greedy_files.go).
//   - [WholeRequest] keeps requests that broke off from the web servers with which tests receive
//     pages (whole_request.go).
package hazard
