/** The contents of the desktop packages, and the inspection that detects faults in them. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { blankElectron } from '../../resources/package/blank-electron.mjs'
import { blankPackage } from '../../resources/package/blank-package.mjs'
import { entryFindings, fuseFindings } from '../../resources/package/check.mjs'
import { configuration } from '../../resources/package/electron-builder.mjs'
import { inspectStaged } from '../../resources/package/inspect.mjs'
import { fuses, targets } from '../../resources/package/product.mjs'
import { filesIn, stage } from '../../resources/package/stage.mjs'
import { updatesOf } from '../../resources/package/updates.mjs'
import { fileFolder } from '../kit/cleanup.ts'

const folder = fileFolder()
const app = join(folder, 'app')
const fetch = (name: string, version: string): string => blankPackage(join(folder, 'fetched'), name, version)
beforeAll(() => void stage('linux', app, { fetch }))

describe('the packaged desktop app', () => {
  it('has no missing or unexpected file', () => {
    expect(inspectStaged(app)).toEqual([])
  })

  it('declares the newest glibc that a native module needs, in the deb and the rpm', () => {
    const needed = filesIn(app)
      .filter((path) => path.endsWith('.node'))
      .flatMap((path) =>
        [...readFileSync(join(app, path), 'latin1').matchAll(/GLIBC_2\.(\d+)/g)].map(([, minor]) => Number(minor)),
      )
    const { deb, rpm } = configuration({ app, output: folder, electronVersion: '1.0.0' })
    expect(deb?.depends).toContain(`libc6 (>= 2.${Math.max(...needed)})`)
    expect(rpm?.depends).toContain(`glibc >= 2.${Math.max(...needed)}`)
  })

  it('fails the package check when a file is missing, is unexpected, or imports a module that is not packaged', () => {
    const broken = join(folder, 'broken')
    cpSync(app, broken, { recursive: true })
    const added = {
      'out/main/extra.js': 'import "left-pad"',
      'out/node/extra.js': `await import("./gone.js"); "import x from 'y'"; require("electron")`,
      'out/main/main.js.map': '{}',
      '.env': '',
      'out/main/secrets.env': '',
      'out/main/where.js': `'${join(import.meta.dirname, '../..')}'`,
      'big.txt': 'x'.repeat(41 << 20),
    }
    for (const [path, text] of Object.entries(added)) writeFileSync(join(broken, path), text)
    for (const path of ['out/node/child.js', 'node_modules/better-sqlite3']) rmSync(join(broken, path), { recursive: true })
    const findings = inspectStaged(broken).join('\n')
    for (const expected of [
      'out/node/child.js is missing',
      'imports better-sqlite3, which is not packed',
      'out/main/extra.js imports left-pad, which is not packed',
      'out/node/extra.js imports ./gone.js, which is not packed',
      'out/node/extra.js imports electron: the node runs without it',
      'out/main/main.js.map must not be packed',
      '\n.env must not be packed',
      'out/main/secrets.env must not be packed',
      'contains a path from the build machine',
      'more than 60',
    ])
      expect(findings).toContain(expected)
    expect(findings).not.toContain('imports y,')
  })

  it('contains, when built for Linux, only Linux native modules, for each CPU architecture, and no C or C++ sources', () => {
    const { dependencies } = JSON.parse(readFileSync(join(app, 'package.json'), 'utf8'))
    const code = filesIn(app).filter((path) => path.endsWith('.node'))
    expect(code.filter((path) => !path.includes('linux'))).toEqual([])
    for (const arch of targets.linux.architectures) {
      // SQLite, the keychain, QUIC and WebRTC.
      expect(code.filter((path) => path.includes(arch))).toHaveLength(4)
      // Packers take what the manifest names, whatever else lies there.
      expect(Object.keys(dependencies)).toContain(`@napi-rs/keyring-linux-${arch}-gnu`)
    }
    expect(filesIn(app).filter((path) => /\.(gyp|cc?|cpp|h)$/.test(path))).toEqual([])
  })
})

it('sets the Electron fuses so that the app loads only from its ASAR archive and cannot be run as plain Node.js', () => {
  expect(fuses).toMatchObject({
    runAsNode: false,
    enableNodeOptionsEnvironmentVariable: false,
    enableNodeCliInspectArguments: false,
    enableCookieEncryption: true,
    enableEmbeddedAsarIntegrityValidation: true,
    onlyLoadAppFromAsar: true,
    loadBrowserProcessSpecificV8Snapshot: false,
    grantFileProtocolExtraPrivileges: false,
  })
})

it('the Electron fuse check returns one finding per fuse for a binary in which every fuse has the wrong value', async () => {
  const electron = join(folder, 'electron')
  blankElectron(electron, '0.0.0')
  // The blank binary has every fuse the wrong way round; the settings of the signature are none.
  const names = Object.keys(fuses).filter((name) => name !== 'resetAdHocDarwinSignature')
  expect(await fuseFindings(join(electron, 'electron'))).toHaveLength(names.length)
})

it('flags a Linux desktop entry with a wrong file name or window class, a --no-sandbox flag, or an extra MIME type', () => {
  const [name, entry] = [
    'app.vivim.node.desktop',
    'StartupWMClass=app.vivim.node\nExec=AppRun %U\nMimeType=x-scheme-handler/vivim;\n',
  ]
  expect(entryFindings(name, entry)).toEqual([])
  expect(entryFindings('vivim.desktop', entry)).toHaveLength(1)
  expect(entryFindings(name, entry.replace('.node', ''))).toHaveLength(1)
  expect(entryFindings(name, entry.replace('%U', '--no-sandbox %U'))).toEqual([`${name} starts AppRun --no-sandbox %U`])
  expect(entryFindings(name, entry.replace('vivim;', 'vivim;application/json;'))).toHaveLength(1)
})

it('has a Windows uninstall script that deletes every registry key that the installer writes', () => {
  const script = readFileSync(join(import.meta.dirname, '../../resources/package/installer.nsh'), 'utf8')
  const keys = (command: string) =>
    [...script.matchAll(new RegExp(`${command} SHELL_CONTEXT "([^"]+)"`, 'g'))].map(([, key]) => key)
  const gone = keys('DeleteReg(?:Key|Value)')
  const written = keys('WriteReg(?:Str|None)')
  expect(written).toHaveLength(10)
  expect(written.filter((key) => !gone.some((one) => key?.startsWith(one ?? '')))).toEqual([])
})

it('declares ZIP files, JSON files and folders as macOS document types, so they can be dropped on the Dock icon', () => {
  const { mac } = configuration({ app, output: folder, electronVersion: '0.0.0' })
  const endings = [mac?.fileAssociations ?? []].flat().flatMap(({ ext }) => ext)
  expect(endings).toEqual(expect.arrayContaining(['zip', 'json']))
  expect(mac?.extendInfo.CFBundleDocumentTypes).toMatchObject([{ LSItemContentTypes: ['public.folder'] }])
})

it('enables app updates only when the build has both an HTTPS update URL and a valid public key', () => {
  const key = Buffer.alloc(32, 7).toString('base64')
  const url = 'https://updates.example/'
  expect(updatesOf({ VIVIM_UPDATES_URL: url, VIVIM_UPDATES_KEY: key })).toEqual({ url, key })
  expect(updatesOf({ VIVIM_UPDATES_URL: url })).toBeUndefined()
  expect(updatesOf({ VIVIM_UPDATES_KEY: key })).toBeUndefined()
  expect(() => updatesOf({ VIVIM_UPDATES_URL: 'http://updates.example/', VIVIM_UPDATES_KEY: key })).toThrow()
  expect(() => updatesOf({ VIVIM_UPDATES_URL: url, VIVIM_UPDATES_KEY: 'c2hvcnQ=' })).toThrow()
})

it('turns library validation off for an ad hoc Mac signature only, and gives both signatures the same other entitlements', () => {
  const [adHoc = [], signed = []] = [true, false].map((adHoc) => {
    const { mac } = configuration({ app, output: folder, electronVersion: '0.0.0', adHoc })
    expect(mac).toMatchObject({
      entitlementsInherit: mac?.entitlements,
      ...(adHoc && { identity: '-', sign: expect.any(Function) }),
    })
    return (
      readFileSync(join(import.meta.dirname, '../..', mac?.entitlements ?? ''), 'utf8').match(/com\.apple\.security[\w.-]+/g) ??
      []
    )
  })
  const exception = 'com.apple.security.cs.disable-library-validation'
  expect(signed).not.toContain(exception)
  expect(adHoc.toSorted()).toEqual([...signed, exception].sort())
})
