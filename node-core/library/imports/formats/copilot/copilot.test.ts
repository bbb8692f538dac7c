import { describe, expect, it } from 'vitest'
import { readAll, sourceOf } from '../../../../../tests/kit/exports/exports.ts'
import { copilot } from './copilot.ts'

const head = '\ufeffConversation,Time,Author,Message'
const csv = (...rows: string[]) => `${[head, ...rows].join('\r\n')}\r\n`
const newest = [
  'Trip,2025-06-15T10:00:03,AI,"Lisbon, then\r\nPorto"',
  'Soup,2025-06-15T10:00:02,Human,Recipe?',
  'Trip,2025-06-15T10:00:01,Human,"Say ""where"""',
  'Trip,2025-06-15T10:00:01,Human,Same second',
]
const read = async (...rows: string[]) => await readAll(copilot, sourceOf({ 'copilot.csv': csv(...rows) }))

describe('importing a Copilot CSV export', () => {
  it('orders messages oldest first when the CSV lists them newest first, even if two rows have the same timestamp', async () => {
    const { conversations } = await read(...newest)
    const trip = conversations.find(({ title }) => title === 'Trip')
    expect(trip).toMatchObject({
      key: 'name:Trip',
      created: Date.UTC(2025, 5, 15, 10, 0, 1),
      updated: Date.UTC(2025, 5, 15, 10, 0, 3),
    })
    expect(trip?.messages.map(({ role, parts }) => [role, parts[0]])).toEqual([
      ['user', { type: 'text', text: 'Same second' }],
      ['user', { type: 'text', text: 'Say "where"' }],
      ['assistant', { type: 'text', text: 'Lisbon, then\r\nPorto' }],
    ])
    expect(conversations).toHaveLength(2)
  })

  it('gives messages the same ids when a later export adds newer rows or lacks the oldest rows', async () => {
    const repeated = ['Trip,2025-06-15T10:00:03,AI,Same', 'Trip,2025-06-15T10:00:03,AI,Same', ...newest.slice(2)]
    const ids = async (...rows: string[]) =>
      (await read(...rows)).conversations.find(({ title }) => title === 'Trip')?.messages.map(({ id }) => id) ?? []
    const before = await ids(...repeated)
    expect(new Set(before).size).toBe(4)
    expect((await ids('Trip,2025-06-16T00:00:00,Human,More', ...repeated)).slice(0, 4)).toEqual(before)
    expect(await ids(...repeated.slice(0, 3))).toEqual(before.slice(1))
  })

  it('imports rows in file order when the CSV is oldest first and uses alternative column names such as ChatName', async () => {
    const other =
      'CreatedAt,MessageContent,Author,ChatName\n6/15/2025 10:00:01 +00:00,Hi,user,Trip\n6/15/2025 10:00:03 +00:00,Hello,Microsoft Copilot,Trip\n'
    const {
      conversations: [trip],
    } = await readAll(copilot, sourceOf({ x: other }))
    expect(trip?.messages.map(({ role, author, time }) => [role, author, time])).toEqual([
      ['user', undefined, Date.UTC(2025, 5, 15, 10, 0, 1)],
      ['assistant', 'Microsoft Copilot', Date.UTC(2025, 5, 15, 10, 0, 3)],
    ])
  })

  it('lists a row with too few fields as unreadable, and ignores CSV files with unrelated columns', async () => {
    const { conversations, unreadable } = await readAll(
      copilot,
      sourceOf({ 'a.csv': csv('Trip,2025-06-15T10:00:01', ...newest), 'b.csv': 'name,value\n1,2\n' }),
    )
    expect(conversations).toHaveLength(2)
    expect(unreadable).toEqual([{ ref: 'a.csv row 2', reason: 'it has too few fields (2)' }])
    expect(await copilot.detect(sourceOf({ 'b.csv': 'name,value\n1,2\n' }))).toBe(0)
  })
})
