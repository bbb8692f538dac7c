// @ts-check
// Product metadata and targets shared by the packaging scripts.

/** Never change the app's identity: operating systems key permissions and settings by it. */
export const product = {
  name: 'VIVIM',
  id: 'app.vivim.node',
  /** Distinct from `vivim`, the headless CLI. */
  executable: 'vivim-desktop',
  scheme: 'vivim',
  // Packages require these fields. Publishers override the `.invalid` placeholders.
  maintainer: process.env['VIVIM_MAINTAINER'] || 'VIVIM maintainers <maintainers@vivim.invalid>',
  homepage: process.env['VIVIM_HOMEPAGE'] ?? 'https://vivim.invalid',
}

/**
 * The packages that the site offers, the usual one first. The names follow `artifactName` in electron-builder.mjs, and
 * `npm run dist` fails if it has not made one.
 * @param {string} version
 */
export function downloads(version) {
  const one = (/** @type {string} */ ending, /** @type {string} */ label) => ({ file: `VIVIM-${version}-${ending}`, label })
  return {
    win32: { name: 'Windows', files: [one('win-x64.exe', '(.exe)')] },
    darwin: { name: 'macOS', files: [one('mac-universal.dmg', '(.dmg)')] },
    linux: {
      name: 'Linux',
      files: [
        one('linux-amd64.deb', '(.deb)'),
        one('linux-x86_64.rpm', '.rpm'),
        one('linux-x86_64.AppImage', 'AppImage'),
        one('linux-arm64.deb', 'ARM .deb'),
        one('linux-aarch64.rpm', 'ARM .rpm'),
        one('linux-arm64.AppImage', 'ARM AppImage'),
      ],
    },
  }
}

/** Native modules, the only dependencies that are not bundled. */
export const natives = ['better-sqlite3', '@napi-rs/keyring']

/**
 * The binaries for QUIC and WebRTC. Their JavaScript is bundled and loads them by name. The peer also runs without them.
 * @param {string[]} platforms
 */
const peerBinaries = (...platforms) =>
  platforms.flatMap((platform) => [`@chainsafe/libp2p-quic-${platform}`, `@node-datachannel/${platform}`])

/**
 * Architectures and native packages per platform. Architectures are staged together, because a universal app needs both.
 * @typedef {{ architectures: readonly string[], prebuilt: readonly string[], packages: readonly string[] }} Target
 * @type {Readonly<Record<'linux' | 'darwin' | 'win32', Target>>}
 */
export const targets = {
  linux: {
    architectures: ['x64', 'arm64'],
    prebuilt: ['linux-x64.node', 'linux-arm64.node'],
    packages: [
      '@napi-rs/keyring-linux-x64-gnu',
      '@napi-rs/keyring-linux-arm64-gnu',
      ...peerBinaries('linux-x64-gnu', 'linux-arm64-gnu'),
    ],
  },
  darwin: {
    architectures: ['x64', 'arm64'],
    prebuilt: ['darwin-x64.node', 'darwin-arm64.node'],
    packages: ['@napi-rs/keyring-darwin-x64', '@napi-rs/keyring-darwin-arm64', ...peerBinaries('darwin-x64', 'darwin-arm64')],
  },
  win32: {
    architectures: ['x64'],
    prebuilt: ['win32-x64.node'],
    packages: ['@napi-rs/keyring-win32-x64-msvc', ...peerBinaries('win32-x64-msvc')],
  },
}

/** npm installs only those that fit the machine. */
export const optionalNatives = peerBinaries(
  ...['x64', 'arm64'].flatMap((arch) => [`linux-${arch}-gnu`, `linux-${arch}-musl`, `darwin-${arch}`]),
  'win32-x64-msvc',
)

/**
 * Electron fuse settings, using electron-builder's names. See threat-model.md.
 * @satisfies {import('electron-builder').Configuration['electronFuses']}
 */
export const fuses = {
  // Prevent use of the binary as a Node runtime through ELECTRON_RUN_AS_NODE or a debugger.
  runAsNode: false,
  enableNodeOptionsEnvironmentVariable: false,
  enableNodeCliInspectArguments: false,
  enableCookieEncryption: true,
  // Load code only from the integrity-checked asar archive.
  enableEmbeddedAsarIntegrityValidation: true,
  onlyLoadAppFromAsar: true,
  loadBrowserProcessSpecificV8Snapshot: false,
  grantFileProtocolExtraPrivileges: false,
  // Flipping fuses invalidates the signature that Apple Silicon requires, so re-sign.
  resetAdHocDarwinSignature: true,
}
