/** The inbox against a model of Madmail's IMAP server, which has fewer commands than it advertises. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { createServer } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { createMailNetwork } from '../../../node-core/adapters/mail/mail-network.ts'
import { type Dialer, directDialer } from '../../../node-core/adapters/web/connections.ts'

const pem = (name: string): string => readFileSync(join(import.meta.dirname, `../../fixtures/tls/${name}.pem`), 'utf8')
const numbers = (first: number, count: number): number[] => Array.from({ length: count }, (_, n) => first + n)
/** A range holds at most 257 numbers, and `*` does not stand for the last mail. */
const numbersIn = (set: string): number[] =>
  set.split(',').flatMap((part) => {
    const [first = 0, last = first] = part.split(':').map((one) => (one === '*' ? Infinity : Number(one)))
    return numbers(first, Math.min(257, last - first + 1))
  })

async function madmail(uids: number[], password = 'right') {
  const flagged = new Set<number>()
  const events = { mails: 0, onClose() {} }
  function fetch(byUid: boolean, set: string, items: string): string[] {
    const wanted = numbersIn(set)
    const section = /HEADER\.FIELDS \(.*?\)/.exec(items)?.[0] ?? (items.includes('[]') ? '' : undefined)
    return uids.flatMap((uid, at) => {
      const text = `Subject: ${uid}\r\n\r\n${section ? '' : 'Text'}`
      const body = section === undefined ? '' : ` BODY[${section}] {${text.length}}\r\n${text}`
      return wanted.includes(byUid ? uid : at + 1) ? `* ${at + 1} FETCH (UID ${uid} RFC822.SIZE 20${body})` : []
    })
  }
  /** The untagged lines and the result. */
  function answer(line: string): [string[], string] {
    const [, prefix, command, set = '', rest = ''] = /^(UID )?(\w+) ?(\S*) ?(.*)$/.exec(line) ?? []
    if (command === 'CAPABILITY') return [['* CAPABILITY IMAP4rev1 IDLE QUOTA MOVE UIDPLUS AUTH=PLAIN LITERAL+'], 'OK done']
    if (command === 'LOGIN') return [[], rest.includes('right') ? 'OK done' : 'NO [AUTHENTICATIONFAILED] LOGIN failed']
    if (command === 'LIST') return [['* LIST (\\HasNoChildren) "/" "INBOX"'], 'OK done']
    if (command === 'SELECT') return [[`* ${uids.length} EXISTS`, '* OK [UIDVALIDITY 1] UIDs valid'], 'OK [SELECT] completed']
    if (command === 'FETCH') return [fetch(prefix !== undefined, set, rest), 'OK done']
    if (command === 'STORE') for (const uid of numbersIn(set)) flagged.add(uid)
    else if (command === 'CLOSE') {
      uids.splice(0, uids.length, ...uids.filter((uid) => !flagged.has(uid)))
      events.onClose()
    } else if (command !== 'NOOP') return [[], 'BAD command not supported']
    return [[], 'OK done']
  }
  const server = createServer({ cert: pem('certificate'), key: pem('key') }, (socket) => {
    let idling = ''
    socket.write('* OK good.example IMAP4rev1 ready\r\n')
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', (line) => {
        if (line === 'DONE') return void socket.write(`${idling} OK IDLE terminated\r\n`)
        const [tag = '', ...words] = line.split(' ')
        if (words[0] === 'IDLE') idling = tag
        const [lines, result] = answer(words.join(' '))
        socket.write(words[0] === 'IDLE' ? '+ idling\r\n' : `${[...lines, `${tag} ${result}`].join('\r\n')}\r\n`)
      })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const stopping = new AbortController()
  onTestFinished(() => {
    stopping.abort()
    server.close()
  })
  const dial: Dialer = (target, signal) => directDialer({ ...target, port: (server.address() as AddressInfo).port }, signal)
  const route = async () => ({ dial, addresses: ['127.0.0.1'], proxied: false })
  const inbox = await createMailNetwork({ route, authorities: pem('certificate') }).openInbox(
    { host: 'good.example', address: 'abcdefghi@good.example', password },
    { maxMailBytes: 1000, onMail: () => events.mails++, onClose() {} },
    stopping.signal,
  )
  return { inbox, events }
}

it('reads mail from a server that has LOGIN but no AUTHENTICATE', async () => {
  const { inbox } = await madmail([1, 2])
  expect(await inbox.list(1, 10)).toEqual([{ uid: 2, size: 20 }])
  expect(await inbox.headers([2], ['Subject'])).toEqual(new Map([[2, 'Subject: 2\r\n\r\n']]))
  expect(String(await inbox.download(2))).toBe('Subject: 2\r\n\r\nText')
})

it('reports a refused login as such', async () => {
  await expect(madmail([], 'wrong')).rejects.toMatchObject({ reason: 'login-refused' })
})

it('lists every mail although ranges are cut after 257 numbers', async () => {
  const uids = [3, ...numbers(1000, 600), 5000]
  const { inbox } = await madmail([...uids])
  const listed = async (after: number, limit: number) => (await inbox.list(after, limit)).map(({ uid }) => uid)
  expect(await listed(0, 1000)).toEqual(uids)
  expect(await listed(3, 300)).toEqual(numbers(1000, 300))
  expect([await listed(1599, 10), await listed(5000, 10)]).toEqual([[5000], []])
})

it('deletes mail without EXPUNGE, and notices a mail that arrives meanwhile', async () => {
  const uids = [1, 2]
  const { inbox, events } = await madmail(uids)
  events.onClose = () => void uids.push(3)
  await inbox.remove([1, 2])
  expect([uids, events.mails]).toEqual([[3], 1])
  expect(await inbox.list(2, 10)).toMatchObject([{ uid: 3 }])
})
