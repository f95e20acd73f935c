// Hands files and a command line to hotline-audit, and shows what it prints and writes. The page
// itself judges nothing.
"use strict";

const MAX_MEGABYTES = 50, MAX_FILES = 20_000;
// The program's own files lie where no dropped name can.
const TEMP = "/.hotline-audit", REPORT = `${TEMP}/report.html`, BANNER = `${TEMP}/banner.json`;

const $ = (id) => document.getElementById(id);
const PROOF_HEAD = "c2sp.org/tlog-proof@";
let given = []; // of { path, file }
let proofs = Promise.resolve([]); // the paths of the proofs among them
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
	proofs = findProofs(given);
	proofs.then((found) => found.length > 0 && ($("form").elements.kind.value = "proof"));
}

const baseName = (path) => path.split("/").pop();
// A name that begins with a dash must not become an option.
const argument = (path) => (path.startsWith("-") ? `./${path}` : path);

// findProofs returns the paths of the proofs of one statement, by their name or their first line.
// Those inside a dossier are checked with it.
async function findProofs(list) {
	if (list.some(({ path }) => ["MANIFEST", "export.json"].includes(baseName(path)))) return [];
	const found = [];
	for (const { path, file } of list.filter(({ path }) => !isHidden(path))) {
		const head = await file.slice(0, PROOF_HEAD.length).text().catch(() => "");
		if (head === PROOF_HEAD || path.endsWith(".tlog-proof")) found.push(path);
	}
	return found;
}

// Some systems write a hidden file beside each file.
const isHidden = (path) => baseName(path).startsWith(".");

// proofArguments returns the arguments that name the parts of a proof, or a text that says what lacks.
function proofArguments(found) {
	if (found.length === 0) return "None of these files is the proof of one statement. If it is in a zip file, unpack that first. Or choose another kind of files.";
	if (found.length > 1) return "These are several proofs. Give one at a time, with its entry and the documents.";
	const paths = given.map(({ path }) => path).filter((path) => path !== found[0] && !isHidden(path));
	const isDocument = (path) => /\.cbor$/i.test(path);
	const folders = new Set(paths.filter(isDocument).map((path) => path.slice(0, -baseName(path).length) || "."));
	const named = paths.filter((path) => path.endsWith(".entry"));
	const entries = named.length > 0 ? named : paths.filter((path) => !isDocument(path));
	if (entries.length !== 1) return "This is a proof of one statement. Give it together with its one entry, such as one.entry, and the documents.";
	if (folders.size !== 1) return "This is a proof of one statement. Give it together with its entry and one folder of documents (.cbor files).";
	return [argument(found[0]), "--entry", argument(entries[0]), "--documents", argument([...folders][0])];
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

// commandLine returns the arguments for what the form shows, or a text that says what is wrong with it.
// It takes a proof for what it is, whichever kind is chosen: as a dossier it would be refused.
function commandLine(found) {
	const form = $("form").elements, names = topNames().map(argument);
	const options = ["--lang", form.lang.value, "--banner", BANNER];
	if (form.convention.value.trim()) options.push("--convention", form.convention.value.trim());
	for (const key of form.witnesses.value.match(/\S+/g) ?? []) options.push("--witness", key);
	if (found.length > 0) form.kind.value = "proof";
	if (form.kind.value === "proof") {
		const parts = proofArguments(found);
		return Array.isArray(parts) ? ["inclusion", ...parts, ...options] : parts;
	}
	options.push("--html", REPORT);
	if (form.own.value.trim()) options.push("--own-program", form.own.value.trim());
	if (form.kind.value === "exports") return ["report", ...options, ...names];
	if (names.length !== 1) return "A dossier is one folder or one archive. Give only that, or choose “exports”.";
	return ["dossier", "--check", names[0], ...options];
}

async function check(event) {
	event.preventDefault();
	if (given.length === 0) return reset(`First drop or choose the files, up to ${MAX_MEGABYTES} MB.`);
	const asked = runs, found = await proofs;
	if (asked !== runs) return;
	const args = commandLine(found);
	if (!Array.isArray(args)) return reset(args);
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
