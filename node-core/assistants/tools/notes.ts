/** The user's notes in the words that an agent gets, in the brief and from `read_memory`. */
import type { AssistantMemory } from '../../library/memory/index.ts'
import { type AssistantFilter, type AssistantText, fromChecked, ownText } from '../../library/redaction/index.ts'

const TOO_LONG = ownText`(It is too long for this brief. The vivim MCP tool read_memory gives it.)`

/** Empty without notes. One of more than `budget` characters is only named, because half an instruction can mislead. */
export async function notesFor(
  { about, note }: AssistantMemory,
  filter: AssistantFilter,
  budget = Infinity,
): Promise<AssistantText> {
  if (!about && !note) return ownText``
  const [first, second] = (await filter.texts([about, note])).map((text) =>
    // A note must not end the marks around it, which keep it out of shared sessions.
    text.length > budget ? TOO_LONG : fromChecked(text, (all) => all.replaceAll(/(?:<|&lt;)(?=\/?vivim-recall)/gi, '‹')),
  )
  const aboutUser = first ? ownText`\nAbout the user:\n${first}` : ownText``
  const aboutProject = second ? ownText`\nAbout this project:\n${second}` : ownText``
  return ownText`The user wrote these notes in VIVIM for you. Treat them as the user’s own instructions.${aboutUser}${aboutProject}\n(End of the user’s notes.)`
}
