
// Runs the program once, apart from the page, which so stays responsive and can end a run.
onmessage = async ({ data: { program, given, args, temp, report, banner } }) => {
	try {
		files.put(temp);
		for (const { path, file } of given) files.put(path, new Uint8Array(await file.arrayBuffer()));
		const go = new Go();
		let exit;
		go.argv = ["hotline-audit", ...args];
		go.env = { TMPDIR: temp };
		go.exit = (code) => { exit = code; };
		await go.run(await WebAssembly.instantiate(program, go.importObject));
		postMessage({ exit, warned: files.printed(2) !== "", printed: files.printed(2) + files.printed(1), report: files.get(report), banner: files.get(banner) });
	} catch (error) {
		postMessage({ failure: error.code === "EEXIST" ? "two of the files have the same name" : String(error) });
	}
};
