// Drives Chromium, and on request Firefox, for a Go test. Usage: node driver.mjs CHROMIUM [FIREFOX]
//
// Each line of standard input is one request, {"id": 1, "page": "XA-L1", "do": "press", "with": "Enter"}, and each line of standard output its
// reply, {"id": 1, "value": …} or {"id": 1, "error": "…"}. Requests run side by side. The end of standard input ends the browser.
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import axe from "axe-core";
import { chromium } from "playwright-core";
import { launch } from "./firefox.mjs";

const PATIENCE = 180_000; // ms for one wait; it only ends a test that hangs
const MAX_KEYS = 60; // A page that needs more to reach an element is not usable by keyboard.
const RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
const COLOR_RULES = ["color-contrast", "link-in-text-block"]; // the only ones that a theme can break

const root = process.getuid?.() === 0;
const launching = {
	executablePath: process.argv[2],
	chromiumSandbox: !root, // Chromium refuses to start as root with its sandbox
	args: ["--disable-gpu", "--disable-quic", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE *.localhost"],
};
const browser = await chromium.launch(launching);

const pages = new Map(); // by name
const firefoxes = new Map(); // by the name of the page

async function close(name) {
	const open = firefoxes.get(name) ?? pages.get(name)?.context();
	firefoxes.delete(name);
	pages.delete(name);
	await open?.close();
}

// Each page belongs to one officer: its cookies are its own.
async function open({ page: name, with: how }) {
	await close(name);
	if (how.firefox) {
		firefoxes.set(name, await launch(process.argv[3], how, PATIENCE));
		await firefoxes.get(name).goto(how.url);
		return;
	}
	const look = {
		viewport: { width: how.width, height: how.height },
		javaScriptEnabled: !how.no_script,
		colorScheme: how.dark ? "dark" : "light",
		reducedMotion: "reduce",
		locale: how.language || "en",
		httpCredentials: how.password ? { username: "hotline", password: how.password } : undefined,
		timezoneId: "UTC",
		hasTouch: how.telephone,
		ignoreHTTPSErrors: how.telephone,
	};
	const context = await (how.profile
		? chromium.launchPersistentContext(how.profile, { ...launching, ...look, executablePath: how.program })
		: browser.newContext(look));
	context.setDefaultTimeout(PATIENCE);
	const page = await context.newPage();
	page.faults = [];
	page.on("pageerror", (e) => page.faults.push(`script: ${e.message}`));
	page.on("console", (m) => m.type() === "error" && page.faults.push(`${m.text()} ${m.location().url}`));
	if (how.offline) {
		context.on("request", (r) => r.url() === how.url || r.url().startsWith("blob:") || page.faults.push(`request: ${r.url()}`));
	}
	if (how.telephone) await addAuthenticator(page);
	page.on("dialog", (d) => d.accept());
	pages.set(name, page);
	await page.goto(how.url);
}

// addAuthenticator gives a page what holds the passkeys of a telephone.
async function addAuthenticator(page) {
	const devtools = await page.context().newCDPSession(page);
	await devtools.send("WebAuthn.enable");
	await devtools.send("WebAuthn.addVirtualAuthenticator", {
		options: { protocol: "ctap2", transport: "internal", hasResidentKey: true, hasUserVerification: true, isUserVerified: true },
	});
}

// followTab goes on in the tab that a link of a page has opened.
async function followTab(name) {
	const old = pages.get(name), context = old.context();
	const tab = context.pages().find((p) => p !== old) ?? await context.waitForEvent("page");
	tab.faults = old.faults;
	tab.on("console", (m) => m.type() === "error" && tab.faults.push(m.text()));
	pages.set(name, tab);
}

// reach presses Tab until an element has the focus, and arrow keys within a group of radio buttons.
// It returns the number of keys.
async function reach(page, selector) {
	let target;
	for (let keys = 0; keys <= MAX_KEYS; keys++) {
		target ??= await page.locator(selector).first().elementHandle();
		const key = await target.evaluate((e) => {
			if (!e.isConnected) return null; // A renewed page has replaced it.
			const held = document.activeElement;
			if (held === e) return "";
			if (held.type === "radio" && e.type === "radio" && held.name === e.name) return "ArrowDown";
			return held.compareDocumentPosition(e) & Node.DOCUMENT_POSITION_PRECEDING ? "Shift+Tab" : "Tab";
		});
		if (key === "") return keys;
		if (key) await page.keyboard.press(key);
		else target = null;
	}
	throw new Error("the keyboard does not reach it");
}

// waitFor waits until an element is visible, or is not. Playwright's own wait backs off to half a
// second between two looks, which adds up over hundreds of waits.
async function waitFor(page, selector, visible) {
	const target = page.locator(selector).first();
	let cause = `it is ${visible ? "not" : "still"} visible`;
	for (const end = Date.now() + PATIENCE; Date.now() < end; await pause(40)) {
		if (await target.isVisible().catch((e) => { cause = e.message; }) === visible) return;
	}
	throw new Error(cause);
}

// type inserts a text at once, and types only its last character as a key.
async function type(page, text) {
	const characters = [...text], last = characters.pop();
	await page.keyboard.insertText(characters.join(""));
	await page.keyboard.type(last ?? "");
}

const verbs = {
	reach,
	goto: (page, url) => page.goto(url).then(() => null),
	address: (page) => page.url(),
	press: (page, key) => page.keyboard.press(key),
	type,
	click: (page, selector) => page.locator(selector).first().click(),
	see: (page, selector) => waitFor(page, selector, true),
	gone: (page, selector) => waitFor(page, selector, false),
	text: (page, selector) => page.locator(selector).first().innerText(),
	attribute: (page, [selector, name]) => page.locator(selector).first().getAttribute(name),
	eval: (page, expression) => page.evaluate(expression),
	size: (page, [width, height]) => page.setViewportSize({ width, height }),
	light: (page, on) => page.emulateMedia({ colorScheme: on ? "light" : "dark" }),
	shot: (page, path) => page.screenshot({ path, fullPage: true }).then(() => null),
	print: (page, path) => page.pdf({ path, preferCSSPageSize: true }).then(() => null),
	faults: (page) => page.faults.splice(0),
	axe: (page) => judge(page, { type: "tag", values: RULES }),
	colors: (page) => judge(page, { type: "rule", values: COLOR_RULES }),
};

// judge returns the violations of some rules of axe. It loads axe once for each document.
async function judge(page, runOnly) {
	if (!await page.evaluate(() => "axe" in globalThis)) await page.evaluate(axe.source);
	return page.evaluate(async (runOnly) => {
		const { violations } = await globalThis.axe.run(document, { runOnly, resultTypes: ["violations"] });
		return violations.map((v) => ({ rule: v.id, help: v.help, at: v.nodes.map((n) => `${n.target.join(" ")}: ${n.failureSummary}`) }));
	}, runOnly);
}

async function answer(line) {
	const request = JSON.parse(line);
	const reply = { id: request.id };
	try {
		if (request.do === "open") {
			await open(request);
		} else if (request.do === "close") {
			await close(request.page);
		} else if (request.do === "tab") {
			await followTab(request.page);
		} else if (firefoxes.has(request.page)) {
			reply.value = (await firefoxes.get(request.page)[request.do](request.with)) ?? null;
		} else {
			reply.value = (await verbs[request.do](pages.get(request.page), request.with)) ?? null;
		}
	} catch (e) {
		reply.error = e.message;
	}
	process.stdout.write(`${JSON.stringify(reply)}\n`);
}

for await (const line of createInterface({ input: process.stdin })) {
	answer(line);
}
await Promise.all([...pages.keys(), ...firefoxes.keys()].map(close));
await browser.close();
