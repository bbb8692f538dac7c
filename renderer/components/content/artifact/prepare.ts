/** Puts a page together for the sandbox. Loaded when a page is started. */
import { hostStyles, needsHostStyles } from '../../../../node-core/view/made/host-styles.ts'
import type { Fetch } from '../../../client.ts'
import type { FrameContent } from './artifact-frame.tsx'
import { libraryUrls } from './library-urls.ts'
import type { Library } from './needs.ts'
import host from './sandbox/page-host.ts?worker&url'
import indexeddb from './sandbox/vendor-indexeddb.ts?worker&url'
import react from './sandbox/vendor-react.ts?worker&url'

/** `?worker&url` makes the build write a module and its imports as one classic script. */
const urls: Record<Library | 'host', string> = { ...libraryUrls, host, indexeddb, react }

/** Tailwind 3's defaults. */
const tailwindBase =
  '<style>@layer theme,base,defaults,components,utilities;@layer defaults{*,::before,::after{border-color:#e5e7eb}button{cursor:pointer}}</style>'

async function scriptOf(fetch: Fetch, name: keyof typeof urls): Promise<string> {
  const response = await fetch(urls[name])
  if (!response.ok) throw new Error(`The library ${name} could not be loaded.`)
  return await response.text()
}

function markupOf(shape: 'page' | 'component', source: string): string {
  if (shape === 'component') {
    const code = source.replace(/[&"]/g, (sign) => `&#${sign.charCodeAt(0)};`)
    return `<!doctype html><div id="root"></div><script type="text/babel" data-component="${code}"></script>`
  }
  const isFragment = !/<(?:!doctype|html|body)\b/i.test(source)
  return isFragment && needsHostStyles(source) ? `<!doctype html><style>${hostStyles}body{margin:16px}</style>${source}` : source
}

/** Without `libraries`, the page is shown without scripts. */
export async function prepare(
  fetch: Fetch,
  shape: 'page' | 'component',
  source: string,
  libraries?: readonly Library[],
): Promise<FrameContent> {
  return {
    text: markupOf(shape, source),
    head: libraries?.includes('tailwind') ? tailwindBase : '',
    scripts: libraries ? await Promise.all((['host', ...libraries] as const).map((name) => scriptOf(fetch, name))) : [],
  }
}
