/** Which libraries a page asks for. Its addresses only select among the bundled libraries, and are never fetched. */

/** In the order in which they must run. */
export const libraries = ['indexeddb', 'react', 'tailwind', 'lucide', 'recharts', 'chart', 'd3', 'mermaid'] as const
export type Library = (typeof libraries)[number]

/** By the name of a package, or of its folder on a CDN. */
const provided = new Map<string, readonly Library[]>([
  ...['react', 'react-dom', 'react-is', 'prop-types', 'babel-standalone', '@babel/standalone'].map(
    (name) => [name, ['react']] as const,
  ),
  ...`accordion alert alert-dialog avatar badge button calendar card checkbox collapsible dialog drawer dropdown-menu hover-card input
  label popover progress radio-group scroll-area select separator sheet skeleton slider switch table tabs textarea toast toaster toggle
  toggle-group tooltip use-toast`
    .split(/\s+/)
    .map((name) => [`@/components/ui/${name}`, []] as const),
  ['@/lib/utils', []],
  ['@/hooks/use-toast', []],
  ...['tailwindcss', '@tailwindcss/browser', 'cdn.tailwindcss.com'].map((name) => [name, ['tailwind']] as const),
  ['lucide', ['lucide']],
  ['lucide-react', ['lucide']],
  ['recharts', ['react', 'recharts']],
  ['chart.js', ['chart']],
  ['d3', ['d3']],
  ['mermaid', ['mermaid']],
  // A page is readable in another font.
  ['fonts.googleapis.com', []],
])
const MAX_NAMED = 8
/** Matches D3's main file, with or without a version in its name, and the modules that D3 includes. */
export const isD3 =
  /^d3(?:-(?:array|axis|color|drag|force|format|geo|hierarchy|interpolate|scale|scale-chromatic|selection|shape|time|time-format|transition|zoom))?(?:\.v\d)?(?:\.min)?(?:\.js)?$/

/** The package that an import or an address names. For an unknown server it is the file's name. */
function packageOf(address: string): string {
  if (address.startsWith('@/')) return address
  const [, host, path = address] = /^(?:https?:)?\/\/([^/?#]+)\/?([^?#]*)/.exec(address) ?? []
  if (host && (provided.has(host) || !path)) return host
  const isRegistry = host
    ? /(?:^|\.)(?:cdnjs\.cloudflare\.com|jsdelivr\.net|unpkg\.com|esm\.sh|skypack\.dev)$/.test(host)
    : !/^[./]/.test(path)
  const name = isRegistry ? /^(?:ajax\/libs\/|npm\/)?((?:@[^/]+\/)?[^/@]+)/.exec(path)?.[1] : path.split('/').at(-1)
  if (name && isD3.test(name)) return 'd3'
  return (name || address).toLowerCase().slice(0, 60)
}

const captured = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, found = '']) => found)
const importsIn = (code: string): string[] =>
  captured(code, /(?:^|[;>\n])[ \t]{0,40}import\s(?!type\s)(?:[\w\s{},*$]{1,2000}?\bfrom\s{0,9})?["']([^"'\n]{1,300})["']/g)

export function needsOf(shape: 'page' | 'component', source: string): { bundled: Library[]; missing: string[] } {
  const isPage = shape === 'page'
  const imports = importsIn(source).filter((name) => !name.endsWith('.css'))
  const styles = isPage ? captured(source, /(<link\s[^<>]{1,1000})/gi).filter((tag) => /stylesheet/i.test(tag)) : []
  const tags = isPage ? [...captured(source, /(<script\s[^<>]{1,1000})/gi), ...styles] : []
  const addresses = tags.flatMap((tag) => captured(tag, /\s(?:src|href)=["']?(?!data:)([^"'\s]+)/gi))
  const compiles = !isPage || /type=["']?text\/babel/.test(source)
  // The browser would fetch what a module imports, so only compiled code gets the bundled libraries that way.
  const names = [...addresses, ...(compiles ? imports : [])].map(packageOf)
  const wanted = [...names, ...(compiles ? ['react'] : []), ...(isPage ? [] : ['tailwindcss'])].flatMap(
    (name) => provided.get(name) ?? [],
  )
  if (source.includes('indexedDB')) wanted.push('indexeddb')
  const missing = [...names.filter((name) => !provided.has(name)), ...(compiles ? [] : imports.map(packageOf))]
  return { bundled: libraries.filter((name) => wanted.includes(name)), missing: [...new Set(missing)].slice(0, MAX_NAMED) }
}
