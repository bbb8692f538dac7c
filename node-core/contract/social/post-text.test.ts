import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { hashtagsIn, mentionsIn, splitText, typedMention, typedTag } from './post-text.ts'

it.each([
  ['Read https://wiki.example/wiki/Mercury_(planet) first', 'https://wiki.example/wiki/Mercury_(planet)'],
  ['(see https://wiki.example/a_(b_(c)))', 'https://wiki.example/a_(b_(c))'],
  ['The menu (see https://cafe.example/menu).', 'https://cafe.example/menu'],
  ['[https://a.example/?ids[]=1]', 'https://a.example/?ids[]=1'],
  ['He wrote “https://a.example/b” there', 'https://a.example/b'],
  ['«https://a.example/b»', 'https://a.example/b'],
  ["'https://a.example/it's'", "https://a.example/it's"],
  ['请看https://docs.example/start，然后回复我。', 'https://docs.example/start'],
  ['请看https://docs.example/start然后回复我', 'https://docs.example/start'],
  ['https://a.example에서', 'https://a.example'],
  ['https://a.example/wiki/C语言。好', 'https://a.example/wiki/C语言'],
  ['https://a.example/?q=東京&page=2 です', 'https://a.example/?q=東京&page=2'],
  ['انظر https://a.example/b، ثم', 'https://a.example/b'],
  ['https://a.example/b👍', 'https://a.example/b'],
  ['http://[::1]:8080/a', 'http://[::1]:8080/a'],
  ['Https://shop.example/boots is the one', 'Https://shop.example/boots'],
  ['Try www.shop.example!', 'www.shop.example'],
  ['Join: vivim://invite/a-b_.', 'vivim://invite/a-b_'],
  ['Addresses start with https://.', undefined],
  ['ada@www.shop.example', undefined],
])('finds in “%s” the link %s', (text, link) => {
  expect(splitText(text).flatMap((piece) => (piece.kind === 'link' ? piece.text : []))).toEqual(link ? [link] : [])
})

it.each([
  ['这个请@cy看一下', ['cy']],
  ['＠Cyさん', ['cy']],
  ['و@cy@a.example', ['cy@a.example']],
  ['josé@cy.example', []],
  ['https://a.example/?to=@cy', []],
])('finds in “%s” the mentions %j', (text, names) => {
  expect(mentionsIn(text)).toEqual(names)
})

it.each([
  ['#نرم\u200cافزار', ['نرمافزار']],
  ['＃料理、#料理', ['料理']],
  ['#col·legi #tea·', ['col·legi', 'tea']],
  ['#话题#后面', ['话题']],
  ['#️⃣one https://a.example/?#top', []],
])('finds in “%s” the tags %j', (text, tags) => {
  expect(hashtagsIn(text)).toEqual(tags)
})

it('finds an unfinished mention or tag by the same rules', () => {
  expect(['请@c', '＠', 'ada@c', '`@c'].map(typedMention)).toEqual(['c', '', undefined, undefined])
  expect(['a ＃料', '#نرم\u200c', 'a #', 'C#', '#a b'].map(typedTag)).toEqual(['＃料', '#نرم\u200c', '#', undefined, undefined])
})

it('splits any text into pieces that join to it again', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'#＃@ .()[]_a/看，\ud800', 'https://', 'www.'), size: 'medium' })
  await fc.assert(
    fc.property(text, (given) => splitText(given).reduce((all, piece) => all + piece.text, '') === given),
    { seed: 1, numRuns: 300 },
  )
})
