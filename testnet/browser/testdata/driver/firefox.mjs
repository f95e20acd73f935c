// Drives an ordinary Firefox over WebDriver BiDi, because Playwright needs a patched build. It has one
// page and a few of the verbs of driver.mjs, with plain CSS selectors.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";

// connect waits for the address that Firefox prints, and returns a function that sends one command.
async function connect(child, onEvent) {
	let address;
	for await (const line of createInterface({ input: child.stderr })) {
		if ((address = line.match(/ws:\/\/\S+/)?.[0])) break;
	}
	if (!address) throw new Error("Firefox ended before it listened");
	child.stderr.resume();
	const socket = new WebSocket(`${address}/session`), waiting = new Map();
	socket.onmessage = ({ data }) => {
		const message = JSON.parse(data);
		(waiting.get(message.id) ?? onEvent)(message);
	};
	socket.onclose = () => waiting.forEach((answer) => answer({ error: "closed", message: "Firefox has ended" }));
	await once(socket, "open");
	return (method, params) => new Promise((resolve, reject) => {
		const id = waiting.size + 1;
		waiting.set(id, (m) => (m.error ? reject(new Error(`${method}: ${m.message}`)) : resolve(m.result)));
		socket.send(JSON.stringify({ id, method, params }));
	});
}

// isVisible and clickPoint run in the page. They measure nothing until it has loaded: Firefox paints
// no page before its style sheets, but it does lay out the unstyled page for a script that asks.
function isVisible(selector) {
	return document.readyState === "complete" && document.querySelector(selector)?.getBoundingClientRect().width > 0;
}

// clickPoint scrolls an element into view and returns its centre, or null if a click would miss it.
function clickPoint(selector) {
	const target = document.readyState === "complete" && document.querySelector(selector);
	if (!target) return null;
	target.scrollIntoView({ block: "center", inline: "center", behavior: "instant" });
	const box = target.getBoundingClientRect();
	const x = Math.round(box.x + box.width / 2), y = Math.round(box.y + box.height / 2);
	return target.contains(document.elementFromPoint(x, y)) ? { x, y } : null;
}

// launch starts Firefox without a network beyond loopback, and returns its verbs.
export async function launch(program, how, patience) {
	const profile = mkdtempSync(join(tmpdir(), "firefox-"));
	const child = spawn(program, ["--headless", "--offline", "--profile", profile, "--remote-debugging-port=0"],
		{ stdio: ["ignore", "ignore", "pipe"], env: { ...process.env, HOME: profile } });
	const ended = once(child, "exit"), faults = [];
	const send = await connect(child, ({ params }) => params?.level === "error" && faults.push(params.text));
	await send("session.new", { capabilities: {} });
	await send("session.subscribe", { events: ["log.entryAdded"] });
	const { context } = await send("browsingContext.create", { type: "tab" });
	await send("browsingContext.setViewport", { context, viewport: { width: how.width, height: how.height } });

	async function evaluate(expression) {
		const { result, exceptionDetails } = await send("script.evaluate",
			{ expression: `JSON.stringify(${expression})`, target: { context }, awaitPromise: false });
		if (exceptionDetails) throw new Error(exceptionDetails.text);
		return JSON.parse(result.value ?? "null");
	}

	// retry repeats attempt until it returns a true value. Any command can fail while a page loads.
	async function retry(failure, attempt) {
		let cause = "";
		for (const end = Date.now() + patience; Date.now() < end; await pause(30)) {
			const value = await attempt().catch((e) => { cause = `: ${e.message}`; });
			if (value) return value;
		}
		throw new Error(failure + cause);
	}

	const call = (inPage, selector) => evaluate(`(${inPage})(${JSON.stringify(selector)})`);

	// click presses the mouse once the element is at rest. Only the move is repeated, never the press.
	async function click(selector) {
		const mouse = (...actions) => send("input.performActions", { context, actions: [{ type: "pointer", id: "mouse", actions }] });
		await retry(`${selector} cannot be clicked`, async () => {
			const point = await call(clickPoint, selector);
			if (!point) return false;
			await mouse({ type: "pointerMove", ...point });
			const after = await call(clickPoint, selector);
			return after?.x === point.x && after.y === point.y;
		});
		await mouse({ type: "pointerDown", button: 0 }, { type: "pointerUp", button: 0 });
	}

	return {
		click,
		see: (selector) => retry(`${selector} did not appear`, () => call(isVisible, selector)),
		eval: evaluate,
		goto: (url) => send("browsingContext.navigate", { context, url, wait: "none" }),
		address: () => evaluate("location.href"),
		text: (selector) => evaluate(`document.querySelector(${JSON.stringify(selector)}).innerText`),
		faults: () => faults.splice(0),
		shot: async (path) => writeFileSync(path, (await send("browsingContext.captureScreenshot", { context })).data, "base64"),
		async close() {
			await send("browser.close", {}).catch(() => child.kill());
			await ended;
			rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
		},
	};
}
