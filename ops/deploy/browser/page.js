// Hands files and a command line to hotline-audit, and shows what it prints and writes. The page
// itself judges nothing.
"use strict";

const MAX_MEGABYTES = 50, MAX_FILES = 20_000;
// The program's own files lie where no dropped name can.
const TEMP = "/.hotline-audit", REPORT = `${TEMP}/report.html`, BANNER = `${TEMP}/banner.json`;

const $ = (id) => document.getElementById(id);
let given = []; // of { path, file }
let worker, compiled, runs = 0;

function compile() {
	const text = atob($("program").textContent), packed = new Uint8Array(text.length);
	for (let i = 0; i < text.length; i++) packed[i] = text.charCodeAt(i);
	const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"));
	return new Response(stream).arrayBuffer().then(WebAssembly.compile);
}

// reset ends a run, and takes away a result that no longer belongs to what the form shows.
function reset(status = "") {
	runs++;
	worker?.terminate();
	URL.revokeObjectURL($("save").href);
	$("result").hidden = $("report").hidden = true;
	$("status").textContent = status;
}

const topNames = () => [...new Set(given.map(({ path }) => path.split("/")[0]))];

function take(list) {
	const tooLarge = list.length > MAX_FILES || list.reduce((sum, { file }) => sum + file.size, 0) > MAX_MEGABYTES * 1e6;
	given = tooLarge ? [] : list;
	$("given").textContent = topNames().slice(0, 8).join(", ") + (topNames().length > 8 ? ", …" : "");
	reset(tooLarge ? `This page takes at most ${MAX_MEGABYTES} MB in ${MAX_FILES} files. For more, use the program hotline-audit.` : "");
}

// collect adds a dropped file, or the files in a dropped folder, until they are too many.
async function collect(entry, list) {
	if (entry.isFile) {
		list.push({ path: entry.fullPath.slice(1), file: await new Promise((done, fail) => entry.file(done, fail)) });
		return;
	}
	const reader = entry.createReader();
	for (let some; (some = await new Promise((done, fail) => reader.readEntries(done, fail))).length > 0;) {
		for (const child of some) {
			if (list.length > MAX_FILES) return;
			await collect(child, list);
		}
	}
}

async function drop(event) {
	event.preventDefault();
	const list = [];
	// The browser empties the event as soon as this function waits.
	const items = [...event.dataTransfer.items].filter((item) => item.kind === "file")
		.map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }));
	try {
		for (const { entry, file } of items) {
			if (entry?.isDirectory) await collect(entry, list);
			else list.push({ path: file.name, file });
		}
		take(list);
	} catch {
		take([]);
		reset("The browser could not read what was dropped. Choose it with one of the buttons.");
	}
}

// commandLine returns the arguments for what the form shows, or undefined if it holds no one dossier.
function commandLine() {
	const form = $("form").elements, names = topNames().map((name) => (name.startsWith("-") ? `./${name}` : name));
	const options = ["--lang", form.lang.value, "--html", REPORT, "--banner", BANNER];
	if (form.convention.value.trim()) options.push("--convention", form.convention.value.trim());
	if (form.own.value.trim()) options.push("--own-program", form.own.value.trim());
	if (form.kind.value === "exports") return ["report", ...options, ...names];
	return names.length === 1 ? ["dossier", "--check", names[0], ...options] : undefined;
}

async function check(event) {
	event.preventDefault();
	const args = commandLine();
	if (given.length === 0) return reset(`First drop or choose the files, up to ${MAX_MEGABYTES} MB.`);
	if (!args) return reset("A dossier is one folder or one archive. Give only that, or choose “exports”.");
	reset("Checking. Large exports take some minutes.");
	const run = runs, failed = (why) => reset(`The check did not run, so nothing is verified: ${why}. Use a newer browser, or the program hotline-audit.`);
	try {
		const program = await (compiled ??= compile());
		if (run !== runs) return;
		worker = new Worker(URL.createObjectURL(new Blob([$("worker").textContent], { type: "text/javascript" })));
		worker.onerror = (error) => failed(error.message);
		worker.onmessage = ({ data }) => (data.failure ? failed(data.failure) : show(data));
		worker.postMessage({ program, given, args, temp: TEMP, report: REPORT, banner: BANNER });
	} catch (error) {
		failed(error);
	}
}

function show({ exit, warned, printed, report, banner }) {
	if (!banner) return reset(`Nothing was checked. ${printed}`);
	reset();
	const { code, language, direction, verdict, advice, details } = JSON.parse(new TextDecoder().decode(banner));
	Object.assign($("result"), { className: code, lang: language, dir: direction });
	$("result").dataset.exit = exit;
	$("verdict").textContent = verdict;
	$("advice").replaceChildren(...advice.map((textContent) => Object.assign(document.createElement("p"), { textContent })));
	$("details").textContent = details;
	$("details").parentElement.open = warned; // the cause of a refusal, or files that were not read
	$("printed").textContent = printed.replaceAll(REPORT, "the report below");
	$("result").hidden = false;
	if (report) {
		$("save").href = URL.createObjectURL(new Blob([report], { type: "text/html" }));
		// A new frame, because a browser keeps what an old one has shown in its history.
		const frame = $("frame").cloneNode();
		frame.src = $("save").href;
		$("frame").replaceWith(frame);
		$("report").hidden = false;
	}
	$("verdict").focus({ preventScroll: true });
	$("result").scrollIntoView();
}

for (const input of [$("folder"), $("files")]) {
	input.onchange = () => {
		take([...input.files].map((file) => ({ path: file.webkitRelativePath || file.name, file })));
		input.value = "";
	};
}
$("limit").textContent = MAX_MEGABYTES;
$("form").oninput = () => reset();
$("form").onsubmit = check;
ondragover = (event) => event.preventDefault();
ondrop = drop;
