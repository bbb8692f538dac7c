import { expect, it } from 'vitest'
import { type RedactOptions, redact } from './redact.ts'
import { redactFields } from './redactor.ts'

const scan = (texts: string[], options: RedactOptions = {}) =>
  redact(
    texts.map((text, order) => ({ text, order })),
    { region: 'US', ...options },
  )
const redacted = async (text: string, options: RedactOptions = {}) => (await scan([text], options)).texts[0]

it.each([
  ['Date of birth: ', '14/03/1986', '[redacted birth date 1]'],
  ['I live at ', '48 Alderney Road, Leeds LS6 2QT', '[redacted address 1]'],
  ['My patient number is ', 'H-4820193', '[redacted id 1]'],
  ['The security code is ', '482', '[redacted secret]'],
  ['Ich bin unter ', '0221 4739182', '[redacted phone]'],
  ['Je suis au ', '06 48 27 19 35', '[redacted phone]'],
  ['https://wa.me/', '447911204518', '[redacted phone]'],
  ['ether ', '3c:22:fb:9a:41:d7', '[redacted mac 1]'],
])('removes the detail in “%s%s” without being asked', async (lead, detail, standIn) => {
  expect(await redacted(lead + detail)).toBe(lead + standIn)
})

it('removes an email address before a file extension, and a login name in a prompt and a listing', async () => {
  expect(await redacted('lena.k@fastmail.com.pdf\nlena@box:~$ ls -l\n-rw-r--r-- 1 okafor staff 220 a')).toBe(
    '[redacted email].pdf\nuser@box:~$ ls -l\n-rw-r--r-- 1 user2 staff 220 a',
  )
})

it('lists a person once, and replaces every form of their name when that entry is accepted', async () => {
  const text = 'My landlord, Gareth Pembleton, is away. Gareth wrote from pembleton.example/gareth-pembleton to my son Theo.'
  const { texts, uncertain } = await scan([text])
  expect(texts).toEqual([text])
  expect(uncertain).toMatchObject([
    { personal: 'name', text: 'Gareth Pembleton', count: 4 },
    { personal: 'name', text: 'Theo', count: 1 },
  ])
  expect(await redacted(text, { accept: [uncertain[0]?.id ?? ''] })).toBe(
    'My landlord, [redacted name 1], is away. [redacted name 1] wrote from [redacted name 1].example/[redacted name 1] to my son Theo.',
  )
})

it('hides every listed detail with “hidePersonal”, except those that are kept, and no possible secret', async () => {
  const text = 'I work at Brightwell and earn £31,500. My son has asthma. Try Zk3vQ9xLm2Rt7WbN4cYh8JdP5sGf'
  const { uncertain } = await scan([text])
  expect(uncertain.map(({ personal }) => personal)).toEqual([undefined, 'organization', 'money', 'health'])
  expect(await redacted(text, { hidePersonal: true, keep: [uncertain[3]?.id ?? ''] })).toBe(
    'I work at [redacted organization 1] and earn [redacted money detail 1]. My son has asthma. Try Zk3vQ9xLm2Rt7WbN4cYh8JdP5sGf',
  )
})

it('keeps ids and stand-ins when later messages add a surname, or explain an earlier word', async () => {
  const start = ['Quillon rang. My sister Maria answered.']
  const before = await scan(start, { hidePersonal: true })
  const after = await scan([...start, 'My sister Maria Lopez knows my boss Quillon.'], { hidePersonal: true })
  expect(after.uncertain[0]).toMatchObject({ id: before.uncertain[0]?.id, replacement: '[redacted name 1]', text: 'Maria Lopez' })
  expect(after.texts[0]).toBe('[redacted name 2] rang. My sister [redacted name 1] answered.')
})

it('finds known names inside URLs and JSON, and removes the user’s own only from an anonymous share', async () => {
  const known = { own: ['Jörg Brandstätter'], contacts: ['Wanjiru Kamau', 'Daniel Berg'] }
  const text = JSON.stringify({ url: 'https://git.example/joergbrandstaetter/a', by: 'wanjiru_kamau', star: 'Daniel Craig' })
  const named = await scan([text], { known })
  expect([named.texts[0], named.uncertain.map((one) => one.text)]).toEqual([text, ['joergbrandstaetter', 'wanjiru_kamau']])
  expect(await redacted(text, { known, anonymous: true })).toBe(text.replace('joergbrandstaetter', '[redacted name 1]'))
})

it('removes a git author’s surname where it stands alone', async () => {
  expect(await redacted('Author: Mirela Vantongeren <m@host.org>\nSee github.com/vantongeren/shop')).not.toMatch(/vantongeren/i)
})

it('hides more people than the preview can list', async () => {
  const letters = (n: number) => [...n.toString().padStart(3, '0')].map((digit) => 'bcdfgklmnp'[Number(digit)]).join('a')
  const text = Array.from({ length: 450 }, (_, n) => `My name is Zo${letters(n)}.`).join('\n')
  const { texts, uncertain } = await scan([text], { hidePersonal: true })
  expect([uncertain.length, texts[0]?.includes('Zo')]).toEqual([400, false])
})

it('leaves a deliberate mention whole when the person’s name is hidden', async () => {
  const fields = [{ text: 'My friend Marcus is @marcus@social.example', hasMentions: true }]
  expect((await redact(fields, { hidePersonal: true })).texts).toEqual(['My friend [redacted name 1] is @marcus@social.example'])
})

it('hides a school’s short name, an unlisted drug and a suggested diagnosis in the answer about a child', async () => {
  const question = 'My son Otis is at Holly Lodge Infants. He takes Zafrolin for asthma. me and rob are worried'
  const answer = 'Otis may have diabetes. Rob should tell Holly Lodge about the Zafrolin. Eczema is unrelated.'
  const { texts } = await redact([{ text: question }, { text: answer, voice: 'assistant' }], { hidePersonal: true })
  expect(texts[1]?.replaceAll(/\[.*?\]/g, '_')).toBe('_ may have _. _ should tell _ about the _. Eczema is unrelated.')
})

it('finds a name in a short conversation that has no capital', async () => {
  const { uncertain } = await redactFields([{ text: 'so kayla texted me again', voice: 'user' }], {})
  expect(uncertain).toMatchObject([{ personal: 'name', text: 'kayla' }])
})

it.each([
  'example.org/x/tools v0.0.0-20240917153126-c84be1f07a3d // indirect',
  'options.apiKey = words[++at];',
  'git config user.email "actions@github.com"',
])('neither removes nor lists anything in the tool output “%s”', async (text) => {
  expect(await redact([{ text, voice: 'tool' }], {})).toEqual({
    texts: [text],
    marks: [[]],
    scans: new Map(),
    redactions: [],
    uncertain: [],
    otherWords: [],
    names: [],
  })
})

it('returns no text when detection takes too long or crashes, and works again afterwards', async () => {
  const fields = [{ text: 'My son Theo is ill.' }]
  await expect(redactFields([{ text: 'My son Theo is ill. '.repeat(90_000) }], {}, 1)).rejects.toMatchObject({
    code: 'unavailable',
  })
  await expect(redactFields(fields, { words: [null as never] })).rejects.toMatchObject({ code: 'unavailable' })
  expect((await redactFields(fields, { hidePersonal: true })).texts).toEqual(['My son [redacted name 1] is ill.'])
})

it.each([
  ['the bug is in src/app/main.ts and priya raman said it is urgent', ['priya raman']],
  ['send the file to dr okafor and tell him it is late', ['okafor']],
  ['the deploy fails in jenkins and the ansible script is broken', []],
])('marks only the people in the technical prompt “%s”', async (prompt, names) => {
  expect((await scan([prompt])).uncertain.map(({ text }) => text)).toEqual(names)
})

it.each([
  'I need to file for my small business, Quillfern Studio. Quillfern made little.',
  'I also sell candles through my side venture, Quillfern & Ember. Quillfern & Ember made little.',
  'I run Quillfern Studio from home. Quillfern made little.',
  'I am the sole owner of Quillfern Studio. Quillfern made little.',
  'Quillfern, my consulting company, made little. Is Quillfern liable?',
  'I have two questions. Last year Quillfern Studio, LLC bought a van. Can Quillfern deduct it?',
  'I attach Quillfern’s payroll. Does Quillfern owe more?',
  'Can you check my figures? I paid myself a salary from Quillfern.',
  'Thanks,\nAda\nOwner, Quillfern Studio',
  'Meine Firma heißt Quillfern. Muss Quillfern zahlen?',
])('hides the writer’s own business in %j', async (text) => {
  expect(await redacted(text, { hidePersonal: true })).not.toContain('Quillfern')
})

it.each(['I run Ubuntu on my laptop.', 'I own a Toyota.', 'My company uses Slack.', 'I need my tax return for January.'])(
  'finds no business in %j',
  async (text) => {
    expect((await scan([text])).uncertain).toEqual([])
  },
)
