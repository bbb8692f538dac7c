/** Redaction hides the displayed text, however the source spells it, and leaves code working. */
import { runInNewContext } from 'node:vm'
import { transform } from 'sucrase'
import { describe, expect, it } from 'vitest'
import { createDrawer } from '../../render/drawing.ts'
import { locateCredentials } from './locate-credentials.ts'
import { type RedactOptions, redact } from './redact.ts'

const run = (text: string, options: RedactOptions = {}, language?: string) =>
  redact([{ text, language, voice: 'assistant' }], { region: 'US', ...options })
const redacted = async (...given: Parameters<typeof run>): Promise<string> => (await run(...given)).texts[0] ?? ''

describe('another spelling', () => {
  const told = 'Teléfono: 612 345 678\n\n'
  it.each([
    ['<p>612&nbsp;345&nbsp;678</p>', '<p>[redacted phone]</p>'],
    ['<p>612&#8239;345&thinsp;678</p>', '<p>[redacted phone]</p>'],
    ['<tspan>612</tspan><tspan x="9">345 678</tspan>', '<tspan>[redacted phone]</tspan><tspan x="9"></tspan>'],
    ['[1](https://plots.example/?n=612+345+678)', '[1](https://plots.example/?n=redacted_phone)'],
    ['id 612-345-678 but not 9612345678', 'id [redacted phone] but not 9612345678'],
  ])('of a hidden number is hidden in %s', async (source, expected) => {
    expect(await redacted(told + source)).toBe(`Teléfono: [redacted phone]\n\n${expected}`)
  })

  it.each([
    ['Mar&iacute;a L&#243;pez', '[redacted]'],
    ['Mar\\u{ed}a L\\xf3pez', '[redacted]'],
    ['<b>M</b>aría<br>López', '<b>[redacted]</b><br>'],
    ['**María** López', '**[redacted]**'],
    ['<tspan>María</tspan><tspan dy="1em">López</tspan>', '<tspan>[redacted]</tspan><tspan dy="1em"></tspan>'],
    ['https://plots.example/maria-lopez?q=Mar%C3%ADa+L%C3%B3pez', 'https://plots.example/[redacted]?q=[redacted]'],
  ])('of a phrase is hidden in %s', async (source, expected) => {
    expect(await redacted(source, { redact: ['María López'] })).toBe(expected)
  })

  it.each([
    ['https://plots.example/maria-quintanar', 'https://plots.example/[redacted]-quintanar'],
    ['<b>Mar</b>ía Quintanar', '<b>[redacted]</b> Quintanar'],
  ])('of a phrase is hidden within a longer name that stays in %s', async (source, expected) => {
    const lead = (name: string) => `My friend ${name} Quintanar wrote.\n\n`
    const { texts } = await redact([{ text: lead('María') + source, voice: 'user' }], { redact: ['María'] })
    expect(texts).toEqual([lead('[redacted]') + expected])
  })

  it('of a Korean phrase is hidden in an address', async () => {
    expect(await redacted(`https://plots.example/${encodeURI('한지혜')}`, { redact: ['한지혜'] })).toBe(
      'https://plots.example/[redacted]',
    )
  })

  it('is found by its shape across tags', async () => {
    expect(await redacted('<a href="#top">jo.<b>weber</b>@firma.de</a>')).toBe('<a href="#top">[redacted email]<b></b></a>')
  })

  it('is hidden in a tag that stands inside another', async () => {
    expect(await redacted(`${told}612 <a href="tel:612345678">345 678</a>`)).not.toMatch(/\d/)
  })

  it('stays visible when the user keeps the plain spelling', async () => {
    const text = `${told}<i>612</i> 345 678`
    const { redactions } = await run(text)
    expect(redactions).toMatchObject([{ count: 2 }])
    expect(await redacted(text, { keep: redactions.map(({ id }) => id) })).toBe(text)
  })

  it('of a password is hidden from an assistant', async () => {
    const { positions } = await locateCredentials({ texts: ['password: Tundra&Otter19', '<p>Tundra&AMP;Otter19</p>'], bare: [] })
    expect(positions.map(({ at }) => at)).toEqual([0, 1])
  })
})

describe('code', () => {
  const hiding = { redact: ['marisol'] }

  it('runs with a hidden word in its identifiers', async () => {
    const script = "const marisol = { marisolScore: 2 }; const label = 'x'; marisol['marisolScore'] + label"
    const { texts, brokenCode } = await run(script, hiding, 'js')
    expect(texts[0]).not.toContain('marisol')
    expect(runInNewContext(texts[0] ?? '')).toBe('2x')
    expect(brokenCode).toBeUndefined()
  })

  it('keeps the usual stand-in in strings and text', async () => {
    const page = (name: string) => `<!doctype html><h1>${name}</h1><script>alert('${name}')</script>`
    expect(await redacted(page('marisol'), hiding)).toBe(page('[redacted]'))
  })

  it('quotes a number in a page’s script', async () => {
    expect(await redacted('<html><script>const phone = 6123456789</script></html>')).toBe(
      '<html><script>const phone = "[redacted phone]"</script></html>',
    )
  })

  it('stays JSON in a fenced block', async () => {
    const text = await redacted('Here:\n```json\n{"phone": 6123456789, "tel": "612 345 6780"}\n```')
    expect(JSON.parse(text.split('\n')[2] ?? '')).toEqual({ phone: '[redacted phone]', tel: '[redacted phone]' })
  })

  it('keeps the capital of a hidden component name', async () => {
    const text = await redacted('const Marisol = () => <p>Hi</p>\nexport default () => <Marisol />', hiding, 'tsx')
    expect(transform(text, { transforms: ['jsx'] }).code).toContain('createElement(Redacted_text,')
  })

  it('of a diagram can still be drawn', async () => {
    const { texts, brokenCode } = await run('flowchart LR\n  marisol --> B[Call marisol on +44 20 7946 0958]', hiding, 'mermaid')
    expect(texts[0]).not.toMatch(/marisol|7946/)
    expect(createDrawer()('diagram', texts[0] ?? '')).toHaveProperty('url')
    expect(brokenCode).toBeUndefined()
  })

  it.each([
    ['js', 'if (ready) { start() }', 'start() }'],
    ['svg', '<svg><text>Plot 4</text><rect/></svg>', '4</text>'],
    ['mermaid', 'pie\n  "Rent": 1250', '1250'],
  ])('in %s is reported if the hidden text was part of its syntax', async (language, code, phrase) => {
    const { texts, brokenCode } = await run(code, { redact: [phrase] }, language)
    expect(texts[0]).not.toContain(phrase)
    expect(brokenCode).toBe(1)
  })

  it('is not reported if it did not parse before', async () => {
    expect((await run('const marisol = {', hiding, 'js')).brokenCode).toBeUndefined()
  })
})
