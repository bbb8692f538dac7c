import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import react from '@vitejs/plugin-react'
import { defineConfig } from 'electron-vite'
import { natives } from './resources/package/product.mjs'
import { splitMessages } from './resources/scripts/split-messages.mjs'
import { withoutNodeCrypto } from './resources/scripts/without-node-crypto.mjs'

const root = import.meta.dirname
type Emitter = { emitFile(file: { type: 'asset'; fileName: string; source: Uint8Array }): string }

/** KaTeX brings each font three times; every browser that the page runs in takes the smallest. */
const smallestFonts = {
  name: 'smallest-fonts',
  enforce: 'pre',
  transform: (code: string, id: string) =>
    /katex[^/]*\.css$/.test(id) ? code.replace(/,url\([^)]+\) format\("(?:woff|truetype)"\)/g, '') : undefined,
} as const

/** Inter's licence must accompany its files. Its symbols are left out, because they would replace the system's emoji. */
const typeface = {
  name: 'typeface',
  enforce: 'pre' as const,
  transform: (code: string, id: string): string | undefined =>
    id.endsWith('/inter/wght.css') ? code.replace(/@font-face \{[^}]*inter-extra[^}]*\}/, '') : undefined,
  generateBundle(this: Emitter) {
    const source = readFileSync(join(root, 'node_modules/@fontsource-variable/inter/LICENSE'))
    this.emitFile({ type: 'asset', fileName: 'inter-licence.txt', source })
  },
}

/** The tray's pictures stand beside the app's bundle. */
const trayPictures = {
  name: 'tray-pictures',
  generateBundle(this: Emitter) {
    const folder = join(root, 'resources/tray')
    for (const name of readdirSync(folder).filter((one) => one.endsWith('.png')))
      this.emitFile({ type: 'asset', fileName: `tray/${name}`, source: readFileSync(join(folder, name)) })
  },
}

/** One page has two addresses, which get different content policies. */
const liveArtifactPage = {
  name: 'live-artifact-page',
  generateBundle(this: Emitter) {
    const source = readFileSync(join(root, 'renderer/public/artifact-still.html'))
    this.emitFile({ type: 'asset', fileName: 'artifact-live.html', source })
  },
}

/** The contract's summaries, descriptions and names of schemas are for the OpenAPI document. The page never shows them, so it need not load them. */
const withoutApiDocs = {
  name: 'without-api-docs',
  enforce: 'pre' as const,
  transform: (code: string, id: string): string | undefined =>
    id.includes('/node-core/contract/')
      ? code
          .replaceAll(/\.describe\(\s*'[^'\\\n]*',?\s*\)|\.meta\(\{ id: '\w+' \}\)/g, '')
          .replaceAll(/^ {4}summary:\s*'[^'\\\n]*',/gm, '')
      : undefined,
}

/** Every zod schema can convert itself to JSON Schema. Only the node does that, for the OpenAPI document and MCP. */
const withoutJsonSchema = {
  name: 'without-json-schema',
  enforce: 'pre' as const,
  transform: (code: string, id: string): string | undefined =>
    id.endsWith('/zod/v4/classic/schemas.js')
      ? code
          .replaceAll(/^ +inst\._zod\.processJSONSchema = .*;$/gm, '')
          .replaceAll(/create(?:Standard|To)JSONSchemaMethod\([^()]*\)/g, 'undefined')
      : undefined,
}

/** The patterns for each source's files are for the node's importers. */
const withoutFilePatterns = {
  name: 'without-file-patterns',
  enforce: 'pre' as const,
  transform: (code: string, id: string): string | undefined =>
    id.endsWith('/contract/library/source-table.ts')
      ? code.replaceAll(/\{"number":.*\}/g, (row) => JSON.stringify({ ...JSON.parse(row), files: undefined }))
      : undefined,
}

/**
 * Each file costs the browser a request and a module, so what always loads together is one file. A group also takes the
 * modules that its own import, unless an earlier group has them.
 */
const chunkGroups = [
  { name: 'start', tags: ['$initial' as const] },
  // Modules that both the library and the feed import, so that neither screen waits for the other.
  {
    name: 'common',
    test: /[\\/](?:strip-markdown\.ts|social[\\/]people[\\/]person\.tsx|overlays[\\/]confirm\.tsx|(?:arrow-left|ellipsis|square)\.mjs)$/,
  },
  { name: 'library', test: /[\\/]screens[\\/]library[\\/]library\.tsx$/ },
  // What chooses the feed as the first screen, and what the feed shares with the next group, which it must not wait for.
  {
    name: 'news',
    test: /[\\/](?:(?:coming-back|news-start|circle-links)\.tsx|save-file\.ts|api[\\/](?:computers|social[\\/]shares)\.ts|maximize-2\.mjs)$/,
  },
  // The parts of the frame that load once the first screen has its data.
  {
    name: 'frame',
    test: /[\\/](live-social|realtime|prefetch-links|unread-badge|unread-count|delivery-warnings|following-button|new-devices|open-library|own-avatar|problems-button|profile-links)\.tsx$/,
  },
  { name: 'feed', test: /[\\/]screens[\\/]feed[\\/]feed\.tsx$/ },
  { name: 'overlays', test: /[\\/]overlays[\\/](?:modal|pressed-menu)\.tsx$/ },
].map((group, at, { length }) => ({ ...group, priority: length - at }))

// `npm run build` puts all of it into one folder; see resources/scripts/bundle.mjs for the node itself.
export default defineConfig({
  main: {
    plugins: [trayPictures],
    build: {
      target: 'node26',
      sourcemap: true,
      // One file starts faster than many, and what is packed beside it is machine code alone.
      externalizeDeps: false,
      rolldownOptions: {
        external: natives,
        input: { main: join(root, 'main/main.ts') },
        output: { format: 'es', entryFileNames: '[name].js' },
      },
    },
  },
  preload: {
    build: {
      target: 'node26',
      // A sandboxed preload cannot be an ES module, nor load one.
      externalizeDeps: false,
      rolldownOptions: {
        input: { preload: join(root, 'preload/preload.ts') },
        output: { format: 'cjs', entryFileNames: '[name].cjs' },
      },
    },
  },
  renderer: {
    root: join(root, 'renderer'),
    define: { VIVIM_PAGE_VERSION: JSON.stringify(JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version) },
    // electron-vite makes addresses relative for file: pages; this page has deep addresses and a real origin.
    plugins: [
      withoutApiDocs,
      withoutJsonSchema,
      withoutFilePatterns,
      splitMessages,
      react(),
      smallestFonts,
      typeface,
      liveArtifactPage,
      withoutNodeCrypto,
      { name: 'absolute-addresses', enforce: 'post', config: () => ({ base: '/' }) },
    ],
    build: {
      target: 'es2023',
      cssTarget: ['chrome123', 'firefox121', 'safari17.5'],
      modulePreload: { polyfill: false },
      // The content policy allows files of the page's own, not data: addresses.
      assetsInlineLimit: 0,
      minify: true,
      chunkSizeWarningLimit: 720,
      rolldownOptions: {
        input: join(root, 'renderer/index.html'),
        output: {
          codeSplitting: { groups: chunkGroups },
          // That file names most of the others, and hashes do not compress.
          chunkFileNames: 'assets/[name]-[hash:7].js',
          // Scripts that are copied unchanged are libraries for diagrams and pages.
          assetFileNames: ({ names }) => `assets/${names[0]?.endsWith('.js') ? 'vendor-' : ''}[name]-[hash][extname]`,
        },
      },
    },
  },
})
