# How .ci/run runs its steps: a time limit, scratch space, work in the background, and a last line.
# shellcheck shell=bash

# run_steps runs the named steps, or else all of STEPS. A step is a function step_NAME, and may keep
# files in $scratch. The run ends with the time of each step. Its last line repeats what steps
# append to the file $CI_NOTES, and a failed run shows the start of $scratch/failures before it.
run_steps() {
	local steps=${*:-${STEPS[*]}} whole="" step begun idle result failed=() notes
	local -A process_of=() # by job in the background
	[ "$steps" != "${STEPS[*]}" ] || whole=1
	for step in $steps; do
		if ! declare -F "step_$step" >/dev/null; then
			echo "ci: there is no step $step: choose from ${STEPS[*]} ${BY_NAME[*]}"
			exit 2
		fi
	done
	limit_time "$@"
	make_scratch
	. .ci/env.sh

	for step in $steps; do
		echo "=== $step"
		begun=$SECONDS idle=$(idle_seconds)
		[ -z "$whole" ] || start_jobs "$step"
		run_step "$step" </dev/null 2>&1
		result=$?
		printf '%6d s  %-16s %4d processor seconds unused\n' "$((SECONDS - begun))" "$step" \
			"$(($(idle_seconds) - idle))" >>"$scratch/times"
		if [ "$result" -eq 0 ]; then
			echo "--- $step passed in $((SECONDS - begun)) s"
			continue
		fi
		echo "--- $step FAILED after $((SECONDS - begun)) s"
		failed+=("$step")
		case $step in tools | modules | build) break ;; esac
	done

	echo "=== times"
	cat "$scratch/times"
	if [ -e "$scratch/times.background" ]; then
		echo "beside those, at a lower priority:"
		cat "$scratch/times.background"
	fi
	[ "$SECONDS" -le 3300 ] || echo "(SLOW: over 55 minutes)" >>"$CI_NOTES"
	notes=$(awk '{ printf " %s", $0 }' "$CI_NOTES")
	if [ "${#failed[@]}" -gt 0 ]; then
		[ ! -s "$scratch/failures" ] || head -n 30 "$scratch/failures" | cut -c1-400
		echo "ci: FAILED after $SECONDS s: ${failed[*]}$notes"
		exit 1
	fi
	echo "ci: passed in $SECONDS s: $steps$notes"
}

# limit_time starts the script again under a timeout, so that a hung test ends as a failure with a
# last line. It returns only in that inner process.
limit_time() {
	local minutes=${CI_MINUTES:-88} result
	[ -z "${CI_INNER:-}" ] || return 0
	CI_INNER=1 timeout --kill-after=10 "$((minutes * 60))" .ci/run "$@"
	result=$?
	if [ "$result" -eq 124 ] || [ "$result" -eq 137 ]; then
		echo "ci: FAILED: not over after $minutes minutes"
	fi
	exit "$result"
}

# make_scratch makes the directories $scratch and $fast_tmp. Tests sync thousands of times, so
# $fast_tmp is in memory where /dev/shm has 8 GiB free and may hold programs; otherwise it is empty.
make_scratch() {
	scratch=$(mktemp -d) || exit 2
	fast_tmp=""
	trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$scratch" "$fast_tmp"' EXIT
	export CI_NOTES=$scratch/notes
	: >"$CI_NOTES"
	if [ "$(df --output=avail -BG /dev/shm 2>/dev/null | tr -dc 0-9)" -ge 8 ] 2>/dev/null &&
		! findmnt -n -o OPTIONS /dev/shm | grep -q noexec; then
		fast_tmp=$(mktemp -d /dev/shm/XXX) && chmod 1777 "$fast_tmp" || exit 2
	fi
}

# idle_seconds prints for how long the processors have had nothing to do, all together.
idle_seconds() { awk -v ticks="$(getconf CLK_TCK)" '{ print int(($5 + $6) / ticks); exit }' /proc/stat; }

# start_jobs starts what BESIDE and BACKGROUND name for a step.
start_jobs() {
	local job
	for job in ${BESIDE[$1]:-}; do
		run_jobs 10 "$job" &
		process_of[$job]=$!
	done
	[ -n "${BACKGROUND[$1]:-}" ] || return 0
	run_jobs 19 "${BACKGROUND[$1]}" &
	for job in ${BACKGROUND[$1]}; do process_of[$job]=$!; done
}

# run_jobs NICENESS JOBS runs jobs one after the other, and keeps their output, results and times.
# The linters collect their garbage less often, trading memory for time.
run_jobs() {
	local job begun result
	renice -n "$1" "$BASHPID" >/dev/null
	export GOGC=300
	for job in $2; do
		begun=$SECONDS
		"$job" </dev/null >"$scratch/$job.out" 2>&1
		result=$?
		printf '%6d s  %s\n' "$((SECONDS - begun))" "${job#step_}" >>"$scratch/times.background"
		echo "$result" >"$scratch/$job.result"
	done
}

# await waits for a job, if it was started. A step awaits what is compiled for it, because two go
# commands would each compile all that the cache still lacks.
await() {
	while [ -n "${process_of[$1]:-}" ] && [ ! -s "$scratch/$1.result" ] && kill -0 "${process_of[$1]}" 2>/dev/null; do
		sleep 0.5
	done
}

# run_step runs a step. If it was started as a job, it waits for it, and prints its output.
run_step() {
	if [ -z "${process_of[step_$1]:-}" ]; then
		"step_$1"
		return
	fi
	await "step_$1"
	cat "$scratch/step_$1.out"
	[ "$(cat "$scratch/step_$1.result")" = 0 ] || failed_with "$scratch/step_$1.out"
}

# failed_with keeps the last lines of a step's output for the end of the run, and fails.
failed_with() {
	tail -n 12 "$1" >>"$scratch/failures"
	return 1
}
