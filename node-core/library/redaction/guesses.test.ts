/** A certain find is hidden everywhere. A guess needs evidence. */
import { describe, expect, it } from 'vitest'
import { locateCredentials } from './locate-credentials.ts'
import { type RedactOptions, redact } from './redact.ts'

const run = (text: string, options: RedactOptions = {}) => redact([{ text }], { region: 'US', ...options })
const redacted = async (text: string, options?: RedactOptions): Promise<string> => (await run(text, options)).texts[0] ?? ''
const people = async (text: string): Promise<string[]> =>
  (await run(text)).uncertain.flatMap(({ personal, text: name }) => (personal === 'name' ? name : []))

it.each([
  '"""\nAuthor: Data Team\n"""\nclass Data:\n    pass',
  'const layer22 = []\ndrawConnection("input1", "layer22")',
  'const values = {\n  hiddenLayer1: [1],\n}\nrenderConnections("input", "hiddenLayer1")',
  '<div data-pat="checkerboard"></div><script>checkerboardFill()</script>',
  'if (token === "--data-binary") next()',
  'const token = ++sizeCheckToken',
  'Last call at 1/5/2024 10:44:10',
  'Last call: 20240115 10:44:10',
  'Mobile data 2024.01.15 10:44:10',
  '<polyline points="16 18 22 12 16 6"/>',
  'La clave es "mantener la calma"',
  'function bufferToBase64URL(buffer) {}\nconst key = [bufferToBase64URL]',
  "const status = locked ? 'needs-password' : 'ready'",
  '<label for="new-passphrase">Passphrase:</label>',
  'I drew my diagrams in MS Visio.',
])('neither changes nor warns of %j', async (text) => {
  expect(await run(text, { hidePersonal: true })).toMatchObject({ texts: [text], redactions: [], uncertain: [] })
})

it('hides a phone number before a time', async () => {
  expect(await redacted('Call 612 345 678 10:44')).toBe('Call [redacted phone] 10:44')
})

describe('an author', () => {
  it('of a commit is certain, and hidden in machine output too', async () => {
    const { texts, redactions } = await run('commit 3f2a9c1\nAuthor: Ilse Brambati\n\nERROR   Brambati   failed')
    expect(texts[0]).not.toContain('Brambati')
    expect(redactions.map(({ guess }) => guess)).toEqual([undefined])
  })

  it('in a header is a guess, which is only marked', async () => {
    const text = '# Author: Ilse Brambati\nimport os'
    expect(await run(text)).toMatchObject({ texts: [text], uncertain: [{ text: 'Ilse Brambati', guess: true, applied: false }] })
  })

  it('whose name is ordinary words is hidden only as a whole', async () => {
    expect(await redacted('Author: Data Platform <dp@firma.de>\nclass Data: pass')).toContain('class Data')
  })
})

describe('a guessed password', () => {
  it('is hidden where it stands and where it recurs, but not inside a declared name', async () => {
    const { texts, redactions } = await run('db.connect("admin", "otter123")\nI tried otter123_old\ndef load_otter123(): pass')
    expect(texts).toEqual(['db.connect("admin", "[redacted secret]")\nI tried [redacted secret]_old\ndef load_otter123(): pass'])
    expect(redactions).toMatchObject([{ guess: true }])
  })

  it('is certain once it has a label, whatever the code declares', async () => {
    expect(await redacted('password = "otter123"\nconst otter123 = 1\nmy_otter123')).not.toContain('otter123')
  })
})

describe('a secret', () => {
  const [hex, mixed] = ['9f8c2ab47d1e60b3'.repeat(2), 'Zk3vQ9xLm2Rt8W'.concat('bN4cYp7HsD1fGj')]

  it.each([
    [`Access key ID,Secret access key\nkey-one,${mixed}`, mixed],
    [`User name,Password,Access key ID,Secret access key,Console login link\nbo,,key-one,${mixed},none`, mixed],
    [`sed -i "s/your_api_key/${hex}/" .env`, hex],
    ['La clave es "girasol"', 'girasol'],
  ])('is hidden by default in %j', async (text, secret) => {
    expect(await redacted(text)).not.toContain(secret)
  })

  it.each(
    [hex, mixed].flatMap((value) => [
      [`sed -i 's/PLACEHOLDER/${value}/g' config/app.yml`, value],
      [`key=[${value}]`, value],
      [`configure(key=["${value}"])`, value],
      [`request id 4, key <${value}>`, value],
    ]),
  )('is at least a possible one in %j', async (text, secret) => {
    expect(await redacted(text, { hideSecrets: true })).not.toContain(secret)
    expect((await locateCredentials({ texts: [text], bare: [] })).positions).toHaveLength(1)
  })
})

describe('machine output', () => {
  const traceback =
    '\nException in Tkinter callback\nTraceback (most recent call last):\n  File "C:\\Python311\\Lib\\tkinter\\__init__.py", line 9'

  it.each([
    `Il mio script con Tkinter mi ha dato un errore${traceback}`,
    `Ciao Python, grazie Tkinter!${traceback}`,
    'Ecco:\nName        InterfaceDescription        Status\nVpnLink     Realtek Adapter (7)         Up',
    'Ecco:\nName                 : Wintun\nStatus               : Up',
  ])('has no people in %j', async (text) => {
    expect(await people(text)).toEqual([])
  })

  it('does not affect the names in the prose around it', async () => {
    expect(await people(`Ho parlato con Giulia ieri.${traceback}`)).toEqual(['Giulia'])
  })
})

describe('a name that belongs to an email address', () => {
  it.each([
    ['# Autore: Ilse Brambati\n# ib77@posta.it\nimport os', 'Ilse Brambati'],
    ['# Script by Oluwaseyi Nkemelu - dev42@posta.it\nimport os', 'Oluwaseyi Nkemelu'],
    ['MAIL = "tkrenzler@posta.it"\nimport os\nprint("Tobias Krenzler")', 'Tobias Krenzler'],
  ])('is marked and asked about in %j', async (text, name) => {
    const { ownName, uncertain } = await redact([{ text, voice: 'tool' }], {})
    expect(uncertain).toMatchObject([{ text: name, applied: false }])
    expect(ownName).toEqual({ id: uncertain[0]?.id, text: name })
  })

  it('is asked about as it is displayed', async () => {
    const { ownName } = await run('María Quintanar, maria.quintanar@posta.it\n\n<h1>Mar&iacute;a Quintanar</h1>')
    expect(ownName?.text).toBe('María Quintanar')
  })

  it('is not asked about twice', async () => {
    const known = { answers: [{ name: 'Ilse Brambati', isOwn: false }] }
    expect((await run('Ilse Brambati, ib77@posta.it', { known })).ownName).toBeUndefined()
  })

  it.each(['Correo Electrónico: ib77@posta.it', 'Data Platform - data.platform@posta.it'])(
    'is not the label in %j',
    async (text) => {
      expect(await people(text)).toEqual([])
    },
  )
})

it.each([
  'Genesis tells of Adam and his wife Eve.',
  '```js\nconst users = [{ name: "Diana Martinez", email: "diana@example.com" }]\n```',
])('does not warn of a name that only the assistant wrote in %j', async (text) => {
  const { uncertain } = await redact([{ text: 'Show me an example.' }, { text, voice: 'assistant' }], {})
  expect(uncertain).toEqual([])
})

it('does not take a title’s capitals for a name', async () => {
  const fields = [{ text: 'Write Email to Lettings Agent', isTitle: true }, { text: 'Can you write to the agency?' }]
  expect((await redact(fields, {})).uncertain).toEqual([])
})
