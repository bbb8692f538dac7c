/** Runs the real search model. */
import { open, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Tokenizer } from '@huggingface/tokenizers'
import { expect, it } from 'vitest'
import { createEncoder } from '../../node-core/library/models/byte-pairs.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press, socialUser } from '../kit/browser/social-browser.ts'
import { testFolder } from '../kit/cleanup.ts'
import { mockHub, publishedModels } from '../kit/models.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'

const slowly = { timeout: 120_000 }
const chats = {
  'Vibración al frenar': 'Mi coche tiembla mucho cuando freno en la autopista. ¿Qué puede ser?',
  'Protein smoothie': 'How long should I keep shaking a protein smoothie with banana?',
  'Rust lifetimes': 'Why does the borrow checker reject this function?',
}

it('installs the model from a search, and finds a Spanish chat in English until the model is damaged', {
  timeout: 420_000,
}, async (test) => {
  await requires(test, 'chromium')
  await requires(test, 'search-model')
  await using cleanup = new AsyncDisposableStack()
  const hub = cleanup.use(await mockHub(publishedModels.search))
  const browser = cleanup.adopt(await launchChromium(), (one) => one.close())
  const modelsDir = testFolder()
  const { call, node, page } = await socialUser(cleanup, browser, 'ada', { modelsHub: hub.url, modelsDir }, newMachine)
  for (const [title, text] of Object.entries(chats)) await call('library.capture', { title, text })
  const find = (q: string) => call('search.find', { q, meaning: true })

  await page.goto(`${node.origin}/search`)
  await page.getByRole('searchbox').fill('car shaking')
  await page.getByText('none of your text is sent there').waitFor()
  expect([hub.starts, await axeFindings(page)]).toEqual([[], []])
  await press(page, 'Download (220 MB)')
  await expect.poll(async () => (await find('car')).meaning, { ...slowly, interval: 2000 }).toEqual({ state: 'ready' })
  expect((await find('how volcanoes form')).items).toEqual([])

  await page.keyboard.press('Control+k')
  await page.getByRole('combobox').fill('my car is shaking')
  await page.getByRole('option', { name: /Vibración al frenar.*By meaning/ }).waitFor(slowly)
  expect(await axeFindings(page)).toEqual([])
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: 'Vibración al frenar' }).waitFor()

  // Installing from a copy ends the process, so the next search checks the files again.
  await call('models.install', { model: 'search', from: join(modelsDir, 'search') })
  await expect.poll(async () => (await call('models.list', {})).items[1]?.state, slowly).toBe('installed')
  {
    await using table = await open(join(modelsDir, 'search/tokens.bin'), 'r+')
    await table.write('damage', 1000)
  }
  expect(await find('banana')).toMatchObject({ total: 1, meaning: { state: 'failed', error: { code: 'model-damaged' } } })
})

it('splits text into the tokens of the published tokenizer', slowly, async (test) => {
  await requires(test, 'search-model')
  const published = JSON.parse(await readFile(join(publishedModels.search, 'tokenizer.json'), 'utf8'))
  const vocabulary = Object.entries<number>(published.model.vocab).sort((a, b) => a[1] - b[1])
  const [ours, theirs] = [createEncoder(vocabulary.map(([token]) => token).join('\n')), new Tokenizer(published, {})]
  const texts = [...Object.values(chats), "I'LL pay 12345 € 👩‍🔧\nsoft\u00adhyphen parseHTTPResponse(a/b) 자동차가 흔들려요"]
  for (const language of ['ar', 'de', 'en', 'es', 'ja'])
    texts.push(...Object.values<string>(JSON.parse(await readFile(`renderer/messages/${language}/errors.json`, 'utf8'))))
  for (const text of texts) expect([...ours(text)], text).toEqual(theirs.encode(text, { add_special_tokens: false }).ids)
})
