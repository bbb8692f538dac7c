import { expect, it } from 'vitest'
import { clustersOf, type Sample } from './cluster.ts'

const words = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, n) => `${prefix}${n}`)
/** Its text dwells on its title. */
const sample = (title: string, ...text: string[]): Sample => ({ title: [title], text: [...Array(4).fill(title), ...text] })
const topics = words('topic', 12)
const library = topics.flatMap((topic) => words('own', 6).map((own) => sample(topic, own + topic, ...words(`${topic}-`, 12))))
const stemsOf = (...more: Sample[]): string[][] => Array.from(clustersOf([...library, ...more]), ({ stems }) => stems)

it('finds each topic of a library', () => {
  expect(stemsOf()).toEqual(topics.map((topic) => [topic]))
})

it('makes no subject of a word whose conversations are alike only in pairs', () => {
  const pairs = words('pair', 3).flatMap((pair) =>
    [0, 1].map(() => sample('step', ...words(pair, 12).flatMap((one) => Array(6).fill(one)))),
  )
  expect(stemsOf(...pairs).flat()).not.toContain('step')
})

it('joins a word that the subject’s texts use', () => {
  expect(stemsOf(sample('topic0-1', ...words('topic0-', 12)))).toContainEqual(['topic0', 'topic0-1'])
})

it('does not join a word that only one similar conversation uses', () => {
  expect(stemsOf(sample('bad', ...words('topic0-', 12)))).toContainEqual(['topic0'])
})

it('ranks a word with two meanings below a smaller subject with one', () => {
  const about = (title: string, topic: string, count: number): Sample[] =>
    Array.from({ length: count }, () => sample(title, ...words(topic, 12)))
  const clusters = [
    ...clustersOf([...library, ...about('oil', 'cook', 5), ...about('oil', 'drill', 3), ...about('tide', 'sea', 5)]),
  ]
  const clarityOf = (stem: string) => clusters.find(({ stems }) => stems[0] === stem)?.clarity
  expect(clarityOf('oil')).toBeLessThan(clarityOf('tide'))
})

it('makes no subject whose name is in only two titles', () => {
  const text = [...words('own', 12), 'maps', 'hero', 'bad']
  const found = stemsOf(...['bad', 'bad', 'maps', 'hero'].map((title) => sample(title, ...text, ...words('habit', 12))))
  expect(found.flat()).not.toContain('bad')
})
