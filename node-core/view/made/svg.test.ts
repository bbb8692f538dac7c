import * as fc from 'fast-check'
import { JSDOM } from 'jsdom'
import { expect, it } from 'vitest'
import { svgImage } from './svg.ts'

const markupOf = (source: string) => decodeURIComponent(svgImage(source)?.url.split(',')[1] ?? '')
const svg = (inside: string) => `<svg viewBox="0 0 680 200">${inside}</svg>`
const parser = new new JSDOM().window.DOMParser()
const isXml = (markup: string) => !parser.parseFromString(markup, 'image/svg+xml').querySelector('parsererror')

it('makes valid XML of the loose syntax that a page would accept', () => {
  const markup = markupOf(
    `<svg width="100%" viewBox="0 0 680 200"><text x=4>R&D &rarr; a&nbsp;b</text><use xlink:href="#a"/></svg>`,
  )
  expect(isXml(markup)).toBe(true)
  expect(markup).toMatch(/xmlns="http:\/\/www.w3.org\/2000\/svg".*R&#38;D → a\u00a0b.*<use href="#a">/)
})

it('takes the size from the view box when the width is relative', () => {
  expect(svgImage('<svg width="100%" viewBox="0 0 680 200"><rect/></svg>')).toMatchObject({ width: 680, height: 200 })
})

it('adds the colours of Claude’s inline diagrams only to a picture that uses their classes', () => {
  expect(markupOf(svg('<g class="node c-teal"><rect/><text class="th">A</text></g>'))).toContain('.c-teal')
  expect(markupOf(svg('<rect class="box"/>'))).not.toContain('<style')
})

it('keeps references within the picture', () => {
  const inside = '<defs><marker id="m"><path d="M0 0"></path></marker></defs><line marker-end="url(#m)"></line>'
  expect(markupOf(svg(inside))).toContain(inside)
})

it.each([
  '<script>fetch("//out")</script>',
  '<rect onload="fetch(`//out`)" ONCLICK="fetch(`//out`)"/>',
  '<image href="//out"/><use xlink:href="//out#a"/><feImage href="data:image/svg+xml,//out"/>',
  '<a href="//out"><set attributeName="href" to="//out"/></a>',
  '<foreignObject><iframe src="//out"></iframe><img src="//out"><link href="//out"><meta content="0;//out"></foreignObject>',
])('removes scripts and outside addresses: %s', (inside) => {
  expect(markupOf(svg(`<circle/>${inside}`))).toContain('<circle>')
  expect(markupOf(svg(`<circle/>${inside}`))).not.toContain('//out')
})

it('disables addresses in CSS, also when they are spelled with escapes', () => {
  const css = '@import "//out"; a { fill: URL( "//out"); b: \\75rl(//out); c: image-set("//out" 1x) }'
  expect(markupOf(svg(`<style>${css}</style><rect style="fill:url(//out)"/>`))).not.toMatch(/@import|url\(|image-set|\\/i)
})

const levels = (level: (n: number) => string) => Array.from({ length: 12 }, (_, n) => level(n)).join('')
it.each([
  ['is cut off', '<svg viewBox="0 0 9 9"><rect/><path d="M0'],
  ['is empty', svg('')],
  ['is no SVG', '<p>Hello</p>'],
  ['has too many elements', svg('<rect/>'.repeat(20_001))],
  ['is nested too deeply', svg('<g>'.repeat(5000))],
  ['refers to itself', svg('<g id="a"><use href="#a"/></g>')],
  ['multiplies by `use`', svg(levels((n) => `<g id="a${n}">${`<use href="#a${n + 1}"/>`.repeat(9)}</g>`))],
  [
    'multiplies by patterns in a style sheet',
    svg(levels((n) => `<style>#a${n} *{fill:url(#a${n + 1})}</style><pattern id="a${n}">${'<rect/>'.repeat(9)}</pattern>`)),
  ],
])('refuses a picture that %s', (_, source) => {
  expect(svgImage(source)).toBeUndefined()
})

it('writes valid XML for any mixture of markup', async () => {
  const pieces = [
    '<g>',
    '</g>',
    '<text a="',
    '">',
    '<style>',
    '</style>',
    '<![CDATA[',
    ']]>',
    '&',
    '&#1;',
    '<br>',
    '<a x:y=1 1=2>',
    '\ud800',
  ]
  await fc.assert(
    fc.property(fc.array(fc.oneof(fc.constantFrom(...pieces), fc.string())), (parts) => {
      const markup = markupOf(svg(`<rect/>${parts.join('')}`))
      return markup === '' || isXml(markup)
    }),
    { seed: 1 },
  )
})
