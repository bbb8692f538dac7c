import { withoutRecalled } from '../../text/recalled.ts'

/** Text that an importer removed from a message, because a program or a page wrote it. Excludes VIVIM's answers to an agent. */
export function textsSetAside(extra: Readonly<Record<string, unknown>> | undefined): string[] {
  if (!extra?.['injected'] && !extra?.['around']) return []
  const parts = [extra['injected'], extra['around']]
    .flat()
    .flatMap((text) => (typeof text === 'string' ? { type: 'text', text } : []))
  return withoutRecalled(parts).flatMap(({ text }) => (/\p{L}/u.test(text) ? text : []))
}
