/** Which imports are worth a word to a person, in a window and outside it. Pure. */

/** Whether an import is of a session that a watched folder brings again each minute while somebody works in it: that is no news. */
export const isGrownSession = ({ watched, format }: { watched?: true | undefined; format: string | null }): boolean =>
  watched === true && (format === 'claude-code' || format === 'codex')
