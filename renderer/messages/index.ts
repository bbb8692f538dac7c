/** The catalogues: one folder per language, one file per screen. */

import { pseudo } from '../app/language/pseudo.ts'
import type { Language } from '../app/preferences.ts'
import type { Messages } from './shape.ts'

/** The built page has a catalogue in two parts (`resources/scripts/split-messages.mjs`). From source, there is no `rest`. */
interface Catalogue {
  readonly default: Messages
  readonly rest?: () => Promise<{ default: Partial<Messages> }>
}

const load: Readonly<Record<Exclude<Language, 'pseudo'>, () => Promise<Catalogue>>> = {
  en: () => import('./en/index.ts'),
  es: () => import('./es/index.ts'),
  de: () => import('./de/index.ts'),
  ar: () => import('./ar/index.ts'),
  ja: () => import('./ja/index.ts'),
}

let current: Promise<Catalogue> | undefined
let needsAll = false
const whole = new WeakSet<Messages>()

/** Adds to the same object, which the page already holds. */
async function completed({ default: messages, rest }: Catalogue): Promise<Messages> {
  if (rest && !whole.has(messages)) whole.add(Object.assign(messages, (await rest()).default))
  return messages
}

export async function loadMessages(language: Language): Promise<Messages> {
  current = load[language === 'pseudo' ? 'en' : language]()
  const catalogue = await current
  if (language !== 'pseudo') return needsAll ? await completed(catalogue) : catalogue.default
  return Object.fromEntries(Object.entries(await completed(catalogue)).map(([id, text]) => [id, pseudo(text)])) as Messages
}

/**
 * The build wraps each import of a component in this, so that the component never lacks a message.
 * @public
 */
export async function withAllMessages<Module>(loading: Promise<Module>): Promise<Module> {
  needsAll = true
  const [module] = await Promise.all([loading, current?.then(completed)])
  return module
}
