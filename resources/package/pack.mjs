// @ts-check
// Runs electron-builder on a staged app.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join, relative } from 'node:path'
import { root } from '../scripts/runtime.mjs'
import { configuration } from './electron-builder.mjs'
import { lockedPackage } from './lock.mjs'
import { setOwnUuid } from './mac-uuid.mjs'
import { inspectPacked } from './packed.mjs'
import { product } from './product.mjs'

// Named ESM imports cannot see this CommonJS module's getters.
/** @type {typeof import('electron-builder')} */
const { archFromString, build, Platform } = createRequire(import.meta.url)('electron-builder')

/** Maps `process.platform` to electron-builder platforms. */
const platforms = { linux: Platform.LINUX, darwin: Platform.MAC, win32: Platform.WINDOWS }

/**
 * Builds a platform's packages and returns their paths. Fails before building installers if an asar archive differs from the
 * staged files.
 * `only` limits targets by architecture (`dir` is the unpacked app). `entry` receives each Linux desktop entry and skips
 * building the package.
 * @param {import('./stage.mjs').System} system
 * @param {{ app: string, output: string, only?: Record<string, string[]>, entry?: (name: string, text: string) => void,
 * electronDist?: string, updatesUrl?: string | undefined, notarise?: boolean, adHoc?: boolean,
 * overrides?: import('electron-builder').Configuration }} options
 */
export async function pack(system, { app, output, only, entry, overrides, ...rest }) {
  const electronVersion = lockedPackage('electron').version
  return await build({
    projectDir: root,
    publish: 'never',
    targets: only
      ? new Map([[platforms[system], new Map(Object.entries(only).map(([arch, names]) => [archFromString(arch), names]))]])
      : platforms[system].createTarget(),
    ...(entry && {
      async effectiveOptionComputed(computed) {
        // For deb and rpm, the desktop entry is the last FROM=TO file mapping.
        const [from = '', to = ''] = Array.isArray(computed) ? computed[0].at(-1).split('=') : []
        entry(basename(to) || computed.desktopFileName, from ? readFileSync(from, 'utf8') : computed.desktop)
        return true
      },
    }),
    config: {
      ...configuration({ app: relative(root, app), output, electronVersion, ...rest }),
      ...overrides,
      afterPack({ packager, appOutDir }) {
        const findings = inspectPacked(join(packager.getResourcesDir(appOutDir), 'app.asar'), app)
        if (findings.length > 0) throw new Error(`The packed files differ from the staged files:\n${findings.join('\n')}`)
        if (system === 'darwin') setOwnUuid(join(appOutDir, `${product.name}.app/Contents/MacOS`, product.name), product.id)
      },
    },
  })
}
