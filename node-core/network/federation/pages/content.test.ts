import { expect, it } from 'vitest'
import { portableHtml } from './content.ts'

const post = { id: 'https://a.example/1', url: 'https://a.example/@a/1', title: '', warning: '', files: [], published: 0 }

it.each(['word ', '"', '𝒳', '#a ', 'www.a.example '])('cuts a long post of %s to an excerpt with a link', (piece) => {
  const text = piece.repeat(10_000)
  const html = portableHtml({ ...post, comment: text, turns: [{ prompt: false, label: 'Model', markdown: text }] })
  expect(Buffer.byteLength(JSON.stringify(html))).toBeLessThanOrEqual(24 * 1024)
  expect(html).toContain(`<a href="${post.url}">`)
  expect(html.isWellFormed()).toBe(true)
})
