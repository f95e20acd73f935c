#!/bin/sh
# Starts the desk. The Finder opens this file in a terminal.
exec "$(dirname "$0")/hotline" console "$@"
