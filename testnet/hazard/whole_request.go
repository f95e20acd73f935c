package hazard

import (
	"bytes"
	"io"
	"net/http"
)

// maxBody is far more than any page has.
const maxBody = 1 << 20

// WholeRequest passes on only the requests whose body has arrived whole. A test stops its nodes and
// other senders at any moment, so a request that breaks off is neither a fault nor a page.
func WholeRequest(handler http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		whole := r.Clone(r.Context())
		whole.Body = io.NopCloser(bytes.NewReader(body))
		handler(w, whole)
	})
}
