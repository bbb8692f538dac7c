/** Copies a prompt and opens a chat site. The text never goes into the URL, which browsers and servers log. */
import { useState } from 'react'
import { useText } from '../app/language/language.tsx'
import { Button } from './button.tsx'
import { copyText } from './copy-text.ts'
import { Notice } from './notice.tsx'
import { Actions } from './parts.tsx'

const sites = [
  { name: 'ChatGPT', url: 'https://chatgpt.com/' },
  { name: 'Claude', url: 'https://claude.ai/new' },
  { name: 'Gemini', url: 'https://gemini.google.com/app' },
] as const
type Site = (typeof sites)[number]

/** `prepare` gives the prompt, or undefined after an error that the caller shows. */
export function ContinueOnSite({ prepare }: { prepare(): Promise<string | undefined> }) {
  const text = useText()
  const [outcome, setOutcome] = useState<Site | 'refused'>()
  async function open(site: Site): Promise<void> {
    const prompt = await prepare()
    if (prompt === undefined) return
    // Copying needs the focus, which the new tab takes.
    if (!(await copyText(prompt))) return setOutcome('refused')
    setOutcome(site)
    window.open(site.url, '_blank', 'noopener,noreferrer')
  }
  return (
    <>
      <p>{text('agents.continue.sites')}</p>
      <Actions>
        {sites.map((site) => (
          <Button key={site.name} onClick={() => void open(site)}>
            {site.name}
          </Button>
        ))}
      </Actions>
      {outcome === 'refused' && <Notice kind="warning">{text('app.copy.refused')}</Notice>}
      {typeof outcome === 'object' && (
        <p role="status">
          {text('agents.continue.paste')}{' '}
          <a href={outcome.url} target="_blank" rel="noopener noreferrer">
            {text('agents.continue.open', { name: outcome.name })}
          </a>
        </p>
      )}
    </>
  )
}
