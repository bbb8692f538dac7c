// @ts-check
// electron-builder configuration. Packs the folder prepared by stage.mjs unchanged.
import { createRequire } from 'node:module'
import { nativeEndings } from './packed.mjs'
import { fuses, product } from './product.mjs'

/**
 * "Open with" associations. VIVIM never becomes the default handler. installer.nsh registers them on Windows. Linux gets
 * none, because its desktops make a type's only handler the default.
 */
const exported = [
  { ext: 'zip', name: 'Conversation export', role: 'Viewer', rank: 'Alternate' },
  { ext: 'json', name: 'Conversation export', role: 'Viewer', rank: 'Alternate' },
  { ext: 'jsonl', name: 'Conversation log', role: 'Viewer', rank: 'Alternate' },
]
const entitlements = (/** @type {boolean} */ adHoc) => `resources/package/entitlements.mac${adHoc ? '-ad-hoc' : ''}.plist`
/**
 * These lists replace electron-builder's, which lack ALSA and GBM. Electron does not start without those.
 * The prebuilt SQLite module needs glibc 2.34.
 */
const depends = {
  deb: [
    'libc6 (>= 2.34)',
    'libgtk-3-0',
    'libnotify4',
    'libnss3',
    'libxss1',
    'libxtst6',
    'xdg-utils',
    'libatspi2.0-0',
    'libuuid1',
    'libsecret-1-0',
    // On newer systems libasound2 is a virtual package, which an incomplete emulation of ALSA also provides.
    'libasound2t64 | libasound2',
    'libgbm1',
  ],
  rpm: [
    'glibc >= 2.34',
    'gtk3',
    'libnotify',
    'nss',
    'libXScrnSaver',
    '(libXtst or libXtst6)',
    'xdg-utils',
    'at-spi2-core',
    '(libuuid or libuuid1)',
    '(alsa-lib or libasound2)',
    '(mesa-libgbm or libgbm1)',
  ],
}
/**
 * Given the identity `-`, electron-builder prefers any certificate that has a hyphen in its name.
 * @type {(options: object) => Promise<void>}
 */
const signAdHoc = (options) =>
  createRequire(import.meta.url)('app-builder-lib/out/codeSign/macCodeSign.js').sign({ ...options, identity: '-' })
const summary = 'Keep your AI conversations, and share them with friends'

/**
 * Signing uses CSC_LINK and CSC_KEY_PASSWORD (WIN_CSC_LINK and WIN_CSC_KEY_PASSWORD on Windows). Notarization uses
 * APPLE_API_KEY, APPLE_API_KEY_ID and APPLE_API_ISSUER.
 * `app` is the staged folder. `updatesUrl` only goes into the updater's config file. `electronDist` is a local Electron to
 * use instead of the published one. `adHoc` signs the Mac app without a certificate, which Apple silicon needs to start it.
 * @param {{ app: string, output: string, electronVersion: string, updatesUrl?: string | undefined, notarise?: boolean,
 * adHoc?: boolean, electronDist?: string | undefined }} options
 * @returns {import('electron-builder').Configuration}
 */
export const configuration = ({ app, output, electronVersion, updatesUrl, notarise = false, adHoc = false, electronDist }) => ({
  appId: product.id,
  productName: product.name,
  copyright: `Copyright © the ${product.name} authors`,
  electronVersion,
  ...(electronDist === undefined ? {} : { electronDist }),
  directories: { app, output, buildResources: 'resources/package' },
  // biome-ignore lint/suspicious/noTemplateCurlyInString: electron-builder fills these in
  artifactName: '${productName}-${version}-${os}-${arch}.${ext}',
  // Ship the locked binaries without rebuilding or downloading.
  npmRebuild: false,
  nodeGypRebuild: false,
  removePackageScripts: false,
  files: ['**/*'],
  disableDefaultIgnoredFiles: true,
  asar: { smartUnpack: false },
  asarUnpack: nativeEndings.map((ending) => `**/*${ending}`),
  electronFuses: { ...fuses },
  electronLanguages: ['ar', 'de', 'en', 'en-US', 'es', 'ja'],
  protocols: [{ name: product.name, schemes: [product.scheme], role: 'Viewer' }],
  publish: [{ provider: 'generic', url: updatesUrl ?? 'https://updates.invalid', channel: 'stable' }],
  linux: {
    target: ['AppImage', 'deb', 'rpm'].map((target) => ({ target, arch: ['x64', 'arm64'] })),
    executableName: product.executable,
    // Names the desktop entry after the app's window class.
    syncDesktopName: true,
    icon: 'icons',
    category: 'Office',
    synopsis: summary,
    maintainer: product.maintainer,
    desktop: {
      entry: {
        Name: product.name,
        GenericName: 'Conversation library',
        Comment: summary,
        Keywords: 'AI;chat;conversation;export;import;archive;search;',
        StartupNotify: 'true',
        SingleMainWindow: 'false',
      },
    },
  },
  // The default toolset always disables the sandbox. This one does so only if the system cannot provide it.
  toolsets: { appimage: '1.0.3' },
  appImage: { executableArgs: [] },
  deb: { packageCategory: 'utils', depends: depends.deb, recommends: ['libsecret-1-0'] },
  rpm: { packageCategory: 'Applications/Productivity', depends: depends.rpm },
  mac: {
    target: [
      { target: 'dmg', arch: 'universal' },
      // The updater uses the ZIP. Users download the DMG.
      { target: 'zip', arch: 'universal' },
    ],
    icon: 'icons/icon.icns',
    category: 'public.app-category.productivity',
    minimumSystemVersion: '13.0',
    hardenedRuntime: true,
    gatekeeperAssess: false,
    ...(adHoc && { identity: '-', sign: signAdHoc }),
    entitlements: entitlements(adHoc),
    entitlementsInherit: entitlements(adHoc),
    notarize: notarise,
    fileAssociations: exported,
    extendInfo: {
      NSLocalNetworkUsageDescription: 'VIVIM connects to your other devices and to nearby nodes on your local network.',
      NSCameraUsageDescription: 'VIVIM uses the camera during video calls.',
      NSMicrophoneUsageDescription: 'VIVIM uses the microphone during calls.',
      // Safari extracts downloads, so the Dock icon must also accept folders.
      CFBundleDocumentTypes: [
        {
          CFBundleTypeName: 'Conversation export',
          CFBundleTypeRole: 'Viewer',
          LSHandlerRank: 'Alternate',
          LSItemContentTypes: ['public.folder'],
        },
      ],
    },
    // Both halves of the universal app contain the same single-architecture native modules.
    x64ArchFiles: 'Contents/Resources/app.asar.unpacked/**',
  },
  win: {
    target: [
      { target: 'nsis', arch: ['x64'] },
      { target: 'portable', arch: ['x64'] },
    ],
    icon: 'icons/icon.ico',
    executableName: product.name,
    // Rejects updates signed by another publisher, using the Windows signature check.
    verifyUpdateCodeSignature: true,
  },
  nsis: {
    oneClick: true,
    perMachine: false,
    deleteAppDataOnUninstall: false,
    differentialPackage: true,
    include: 'installer.nsh',
  },
  portable: {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: electron-builder fills these in
    artifactName: '${productName}-${version}-portable-${arch}.${ext}',
    // A folder for each launch. Otherwise a command, or a second launch, deletes the running app's files.
    unpackDirName: true,
  },
})
