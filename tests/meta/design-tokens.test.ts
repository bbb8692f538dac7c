/** Keeps type, corners and icons on the scales of `tokens.css`. `npm run check` runs this file. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'

const ROOT = join(import.meta.dirname, '../..')
const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8')
const TOKENS = read('node-core/view/styles/tokens.css').match(/--[\w-]+(?=:)/g) ?? []
const tokens = (name: RegExp): string[] => TOKENS.filter((token) => name.test(token)).map((token) => `var(${token})`)

const SIZES = [...tokens(/^--text/), '1em', '0']
const LINE_HEIGHTS = tokens(/^--leading/)
const ALLOWED: Record<string, readonly string[]> = {
  'font-size': SIZES,
  'line-height': LINE_HEIGHTS,
  'radius': [...tokens(/^--radius/), '0'],
  'font': [...SIZES, ...LINE_HEIGHTS, ...tokens(/^--(sans|serif|mono|reading)$/), '400', '500', '600', '/'],
}
const ICON_SIZES = ['12', '16', '20', '24']

const refusedDeclarations = (css: string): string[] =>
  [...css.matchAll(/(?<![\w-])(?:border-[a-z-]*)?(font-size|line-height|radius|font):\s*([^;}]+)/g)]
    .filter(
      ([, property = '', value = '']) =>
        value !== 'inherit' && value.split(/\s+/).some((part) => !ALLOWED[property]?.includes(part)),
    )
    .map(([declaration]) => declaration)

const refusedIconSizes = (source: string): string[] =>
  (source.match(/\bsize=\{[^}]+\}/g) ?? []).filter((size) =>
    size.match(/\b\d+\b/g)?.some((pixels) => !ICON_SIZES.includes(pixels)),
  )

/** The browser extension does not load the tokens. */
const refusedIn = (pattern: string, refused: (text: string) => string[]): string[] =>
  globSync(pattern, { cwd: ROOT })
    .filter((file) => !/tokens\.css$|^renderer.extension/.test(file))
    .flatMap((file) => refused(read(file)).map((found) => `${file}: ${found}`))

describe('design tokens', () => {
  it('are the only font sizes, line heights and radii in style sheets', () => {
    expect(refusedIn('{renderer,node-core/view}/**/*.css', refusedDeclarations)).toEqual([])
  })

  it(`limit icons to ${ICON_SIZES.join(', ')} px`, () => {
    expect(refusedIn('renderer/**/*.tsx', refusedIconSizes)).toEqual([])
  })

  it.each([
    'font-size: 13px',
    'font-size: var(--text-huge)',
    'line-height: 1.4',
    'border-end-end-radius: 3px',
    'border-radius: var(--radius) 2px',
    'font: 600 var(--text) / 1.2 var(--sans)',
  ])('refuse "%s"', (declaration) => {
    expect(refusedDeclarations(`a { ${declaration}; }`)).toEqual([declaration])
  })

  it('refuse an icon size in either branch of a condition', () => {
    expect(refusedIconSizes('<Star size={large ? 18 : 16} />')).toHaveLength(1)
  })
})
