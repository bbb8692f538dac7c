import { describe, expect, it } from 'vitest'
import type { Json } from '../../../contract/content.ts'
import { citationsOf } from './citations.ts'

describe('citations', () => {
  it('are converted from ChatGPT, Claude, OpenAI, Open WebUI and Grok formats to numbered sources with text ranges', () => {
    const text = 'Soil holds water.\ue200cite\ue202turn0\ue201 Rain helps【3†source】 and sun.'
    const marker = '\ue200cite\ue202turn0\ue201'
    const chatgpt: Json[] = [
      { start_ix: 38, end_ix: 48, metadata: { type: 'webpage', title: 'Rain', url: 'https://rain.example/' } },
      {
        matched_text: marker,
        type: 'grouped_webpages',
        items: [{ title: 'Soil', url: 'https://soil.example/', snippet: 'It holds' }],
      },
      { matched_text: ' ', type: 'sources_footnote', sources: [{ title: 'Soil', url: 'https://soil.example/' }] },
      { matched_text: '', type: 'hidden' },
    ]
    expect(citationsOf(text, chatgpt)).toEqual([
      {
        number: 1,
        start: 17,
        end: 17 + marker.length,
        title: 'Soil',
        url: 'https://soil.example/',
        quote: 'It holds',
        public: true,
      },
      { number: 2, start: 38, end: 48, title: 'Rain', url: 'https://rain.example/', public: true },
    ])
    const others: Json[] = [
      { start_index: 0, end_index: 4, details: { type: 'web_search_citation', url: 'https://claude.example/' } },
      { type: 'url_citation', url_citation: { start_index: 5, end_index: 9, url: 'https://openai.example/', title: 'O' } },
      { source: { name: 'notes.pdf' }, document: ['x'], metadata: [{ source: 'notes.pdf' }] },
      { title: 'Grok', url: 'https://grok.example/', preview: 'words' },
    ]
    expect(citationsOf(text, others)).toEqual([
      { number: 1, start: 0, end: 4, url: 'https://claude.example/', public: true },
      { number: 2, start: 5, end: 9, url: 'https://openai.example/', title: 'O', public: true },
      { number: 3, title: 'notes.pdf' },
      { number: 4, title: 'Grok', url: 'https://grok.example/', quote: 'words', public: true },
    ])
  })

  it('omit a text range that is invalid or outside the message, and omit a javascript: or data: URL', () => {
    const hostile: Json[] = [
      { start_index: -1, end_index: 1e9, url: 'javascript:alert(1)', title: 'J' },
      { start_index: 3, end_index: 1, url: 'https://a.example/' },
      { start_index: 0.5, end_index: 2, url: 'data:text/html,x' },
      null,
      'x',
      [1],
      {},
    ]
    expect(citationsOf('abc', hostile)).toEqual([
      { number: 1, title: 'J' },
      { number: 2, url: 'https://a.example/', public: true },
    ])
    expect(citationsOf('abc', undefined)).toEqual([])
  })

  it('include the pages behind a group, at each use of its marker', () => {
    const group = { items: [{ url: 'https://a.example/', supporting_websites: [{ url: 'https://b.example/' }] }] }
    const cited = citationsOf(
      'x[m] y[m]',
      [1, 6].map((start_idx) => ({ ...group, matched_text: '[m]', start_idx })),
    )
    expect(cited.map(({ number, start }) => `${number} at ${start}`)).toEqual(['1 at 1', '2 at 1', '1 at 6', '2 at 6'])
  })

  it.for<Json>([
    { type: 'file', name: 'lease.pdf', url: 'https://files.example/lease' },
    { type: 'memory', url: 'https://a.example/' },
    { type: 'grouped_webpages', items: [{ url: 'https://a.example/', refs: [{ ref_type: 'file' }] }] },
    { origin_tool_name: 'gmail_search', url: 'https://a.example/' },
    { origin_tool_name: 'webex:search_messages', url: 'https://a.example/' },
    { details: { type: 'a_later_kind', url: 'https://a.example/' } },
    { type: 'webpage', url: 'https://docs.google.com/document/d/1' },
    { url: 'https://firm.sharepoint.com/a' },
    { url: 'https://bucket.example/a?X-Amz-Signature=1' },
    { url: 'https://ada:word@a.example/' },
    { url: 'http://192.168.1.4/a' },
    { url: 'http://wiki/a' },
    { title: 'notes.pdf' },
  ])('are not public for %j', (raw) => {
    expect(citationsOf('abc', [raw]).map((one) => one.public)).toEqual([undefined])
  })
})

it('takes a name that ChatGPT highlights for no source', () => {
  expect(citationsOf('Spinach has iron.', [{ type: 'entity', name: 'iron', alt: 'iron' }])).toEqual([])
})

it('counts ChatGPT’s offsets in code points', () => {
  const text = '🌱🌱 Sow【1†a】🌱'
  const [found] = citationsOf(text, [{ start_ix: 6, end_ix: 11, metadata: { name: 'sowing.pdf' } }])
  expect(text.slice(found?.start, found?.end)).toBe('【1†a】')
})
