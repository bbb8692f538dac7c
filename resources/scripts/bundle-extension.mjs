// @ts-check
// Builds the browser extension into one ZIP file, which both Chromium and Firefox can load.
import { createWriteStream, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { build } from 'vite'
import { ZipFile } from 'yazl'

/**
 * Browsers accept only numbers as an extension's version, so a pre-release's full version becomes its displayed name.
 * @param {string} version
 */
export function manifestVersion(version) {
  const numbers = version.replace(/[-+].*/, '')
  return { version: numbers, ...(numbers !== version && { version_name: version }) }
}

/**
 * Writes `vivim-extension.zip` beside the built page, where the app offers it.
 * @param {string} root of the project
 * @param {string} folder the built page
 * @param {'chromium' | 'firefox'} [browser] writes a file for this browser's store instead, without the other's manifest keys
 */
export async function bundleExtension(root, folder, browser) {
  const read = (/** @type {string} */ path) => readFileSync(join(root, path))
  const { version } = JSON.parse(read('package.json').toString())
  const versions = manifestVersion(version)
  // When Chromium starts, it keeps its stored copy of a background script unless the script's name has changed.
  const background = `background-${version}.js`
  const zip = new ZipFile()
  // A fixed local time makes the file the same in every build.
  const add = (/** @type {string} */ name, /** @type {Buffer | string} */ content) =>
    zip.addBuffer(Buffer.from(content), name, { mtime: new Date(2000, 0, 1), forceDosTimestamp: true })
  for (const name of ['background', 'content', 'options', 'popup', 'watcher']) {
    const built = await build({
      root,
      configFile: false,
      logLevel: 'warn',
      publicDir: false,
      define: { EXTENSION_VERSION: JSON.stringify(browser === 'firefox' ? versions.version : version) },
      // Not minified, so that users can read what they install.
      build: {
        write: false,
        minify: false,
        target: 'es2023',
        rolldownOptions: { input: join(root, `renderer/extension/${name}.ts`), output: { format: 'iife' } },
      },
    })
    if (!('output' in built)) throw new Error(`The extension's ${name} was not built.`)
    add(name === 'background' ? background : `${name}.js`, built.output[0].code)
  }
  for (const name of ['options.html', 'popup.html', 'style.css']) add(name, read(`renderer/extension/${name}`))
  for (const size of [32, 128]) add(`icon-${size}.png`, read(`resources/package/icons/${size}x${size}.png`))
  const manifest = {
    ...JSON.parse(read('renderer/extension/manifest.json').toString()),
    background: { service_worker: background, scripts: [background] },
    ...versions,
  }
  const foreign = {
    chromium: ['scripts', 'browser_specific_settings'],
    firefox: ['service_worker', 'minimum_chrome_version', 'version_name'],
  }
  add(
    'manifest.json',
    JSON.stringify(manifest, (key, value) => (browser && foreign[browser].includes(key) ? undefined : value), 2),
  )
  zip.end()
  await pipeline(
    zip.outputStream,
    createWriteStream(join(folder, browser ? `vivim-extension-${browser}-${version}.zip` : 'vivim-extension.zip')),
  )
}
