// A file system in memory, in the form of Node's module fs, which Go's package syscall calls under
// GOOS=js. It has folders and regular files, and no links, owners or times. It must come before
// wasm_exec.js, which otherwise installs one that refuses every call.
"use strict";

const MAX_STORED = 1 << 30; // bytes of all files; an archive may unpack to 20 times its size

const files = (() => {
	const constants = { O_WRONLY: 1, O_RDWR: 2, O_CREAT: 64, O_EXCL: 128, O_TRUNC: 512, O_APPEND: 1024, O_DIRECTORY: 65536 };
	let inodes = 0, stored = 0, descriptors = 2;
	const newFolder = () => ({ ino: ++inodes, children: new Map() });
	const newFile = () => ({ ino: ++inodes, bytes: new Uint8Array(0), size: 0 });
	const root = newFolder(), opened = new Map([[1, { node: newFile(), at: 0 }], [2, { node: newFile(), at: 0 }]]);

	function fail(code) {
		throw Object.assign(new Error(code), { code });
	}

	// split returns the names along a path. The working directory is the root.
	function split(path) {
		const names = [];
		for (const name of path.split("/")) {
			if (name === "..") names.pop();
			else if (name !== "" && name !== ".") names.push(name);
		}
		return names;
	}

	const entriesOf = (node) => node.children ?? fail("ENOTDIR");
	const walk = (names) => names.reduce((node, name) => entriesOf(node).get(name) ?? fail("ENOENT"), root);
	const find = (path) => walk(split(path));
	const handle = (fd) => opened.get(fd) ?? fail("EBADF");

	// locate returns the entries of a path's folder, its last name, and its node if it exists.
	function locate(path) {
		const names = split(path), name = names.pop(), entries = entriesOf(walk(names));
		return { entries, name, node: name === undefined ? root : entries.get(name) };
	}

	function resize(node, size) {
		if (node.children) fail("EISDIR");
		if (stored + size - node.size > MAX_STORED) fail("ENOSPC");
		if (size > node.bytes.length) {
			const grown = new Uint8Array(Math.max(size, 2 * node.bytes.length));
			grown.set(node.bytes);
			node.bytes = grown;
		}
		node.bytes.fill(0, size, node.size);
		if (!node.removed) stored += size - node.size;
		node.size = size;
	}

	function remove({ entries, name, node }) {
		entries.delete(name);
		stored -= node.size ?? 0;
		node.removed = true;
	}

	const describe = (node) => ({
		dev: 1, ino: node.ino, mode: node.children ? 0o40700 : 0o100600, nlink: 1, uid: 0, gid: 0, rdev: 0, size: node.size ?? 0,
		blksize: 4096, blocks: 0, atimeMs: 0, mtimeMs: 0, ctimeMs: 0, isDirectory: () => Boolean(node.children),
	});

	const calls = {
		open(path, flags) {
			let { entries, name, node } = locate(path);
			if (node && flags & constants.O_CREAT && flags & constants.O_EXCL) fail("EEXIST");
			if (!node) entries.set(name, node = flags & constants.O_CREAT ? newFile() : fail("ENOENT"));
			if (flags & constants.O_DIRECTORY) entriesOf(node);
			if (flags & constants.O_TRUNC) resize(node, 0);
			opened.set(++descriptors, { node, at: 0, append: flags & constants.O_APPEND });
			return descriptors;
		},
		close: (fd) => void (opened.delete(fd) || fail("EBADF")),
		read(fd, buffer, offset, length, position) {
			const file = handle(fd), from = position ?? file.at;
			if (file.node.children) fail("EISDIR");
			const part = file.node.bytes.subarray(from, Math.min(from + length, file.node.size));
			buffer.set(part, offset);
			if (position === null) file.at += part.length;
			return part.length;
		},
		write(fd, buffer, offset, length, position) {
			const file = handle(fd), from = file.append ? file.node.size : position ?? file.at;
			resize(file.node, Math.max(file.node.size, from + length));
			file.node.bytes.set(buffer.subarray(offset, offset + length), from);
			if (position === null) file.at = from + length;
			return length;
		},
		mkdir(path) {
			const { entries, name, node } = locate(path);
			entries.set(name, node ? fail("EEXIST") : newFolder());
		},
		rename(from, to) {
			const old = locate(from), next = locate(to);
			if (!old.node) fail("ENOENT");
			if (next.node === old.node) return;
			if (next.node?.children?.size) fail("ENOTEMPTY");
			if (next.node) remove(next);
			old.entries.delete(old.name);
			next.entries.set(next.name, old.node);
		},
		unlink: (path) => (find(path).children ? fail("EISDIR") : remove(locate(path))),
		rmdir: (path) => (entriesOf(find(path)).size ? fail("ENOTEMPTY") : remove(locate(path))),
		readdir: (path) => [...entriesOf(find(path)).keys()],
		stat: (path) => describe(find(path)),
		lstat: (path) => describe(find(path)),
		fstat: (fd) => describe(handle(fd).node),
		ftruncate: (fd, size) => resize(handle(fd).node, size),
		readlink: (path) => find(path) && fail("EINVAL"),
		link: () => fail("EPERM"),
		chmod() {},
		fchmod() {},
		fsync() {},
	};

	// Go's runtime prints a panic through writeSync. All other calls end with a callback.
	globalThis.fs = { constants, writeSync: (fd, buffer) => calls.write(fd, buffer, 0, buffer.length, null) };
	for (const [name, call] of Object.entries(calls)) {
		globalThis.fs[name] = (...args) => {
			const done = args.pop();
			let result;
			try {
				result = call(...args);
			} catch (error) {
				if (!error.code) throw error;
				return done(error);
			}
			done(null, result);
		};
	}
	globalThis.path = { resolve: (...parts) => `/${split(parts.join("/")).join("/")}` };
	globalThis.process = { pid: 1, ppid: 0, cwd: () => "/", getuid: () => 0, geteuid: () => 0, getgid: () => 0, getegid: () => 0 };

	const content = (node) => node.bytes.slice(0, node.size);
	return {
		// put stores a file, and makes the folders on its way. Without bytes it makes a folder.
		put(path, bytes) {
			const names = split(path);
			for (let n = 1; n <= names.length - (bytes ? 1 : 0); n++) {
				const folder = names.slice(0, n).join("/");
				if (!locate(folder).node) calls.mkdir(folder);
			}
			if (!bytes) return;
			const fd = calls.open(path, constants.O_CREAT | constants.O_EXCL);
			calls.write(fd, bytes, 0, bytes.length, null);
			calls.close(fd);
		},
		// get returns the bytes of a file, or undefined.
		get: (path) => locate(path).node && content(find(path)),
		printed: (fd) => new TextDecoder().decode(content(handle(fd).node)),
	};
})();
