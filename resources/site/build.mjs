// @ts-check
// `npm run site`: builds the static site. Usage: node build.mjs [--out FOLDER] [--serve PORT] [--skip-viewer]
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { root, say } from '../scripts/runtime.mjs'
import { repositoryUrlOf } from './addresses.mjs'
import { writeManual } from './manual.mjs'
import { homePage, invitePage } from './pages.mjs'
import { buildViewer } from './viewer.mjs'

const { values } = parseArgs({
  options: { out: { type: 'string' }, serve: { type: 'string' }, 'skip-viewer': { type: 'boolean' } },
})
const folder = resolve(values.out ?? join(root, 'dist/site'))
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const release = { version, repository: repositoryUrlOf(process.env) }

mkdirSync(join(folder, 'invite'), { recursive: true })
writeFileSync(join(folder, 'index.html'), homePage(release))
writeFileSync(join(folder, 'invite/index.html'), invitePage(release))
writeManual(folder, release)
if (!values['skip-viewer']) await buildViewer(folder)
// Apps that cannot update themselves read this. See node-core/util/releases/announced.ts.
writeFileSync(join(folder, 'version.json'), `${JSON.stringify({ version })}\n`)
for (const name of ['site.js', 'site.css']) copyFileSync(join(import.meta.dirname, name), join(folder, name))
copyFileSync(join(root, 'renderer/public/icon.svg'), join(folder, 'icon.svg'))
copyFileSync(join(root, 'resources/pictures/post.png'), join(folder, 'post.png'))
say(`Built the site in ${folder}.`)
if (!release.repository) say('There is no VIVIM_REPOSITORY_URL, so it offers no downloads and says how to start from the source.')

if (values.serve !== undefined) {
  const { preview } = await import('vite')
  const options = { host: '127.0.0.1', port: Number(values.serve), strictPort: true }
  const server = await preview({
    configFile: false,
    root: folder,
    appType: 'mpa',
    build: { outDir: '.' },
    preview: options,
    logLevel: 'error',
  })
  process.stdout.write(`${server.resolvedUrls?.local[0]}\n`)
}
