/** Export instructions for each service. */
import { Disclosure, DisclosureContent, DisclosureProvider } from '@ariakit/react'
import { ChevronRight } from 'lucide-react'
import { sourceFacts } from '../../node-core/contract/library/sources.ts'
import { useText } from '../app/language/language.tsx'
import type { MessageId } from '../messages/shape.ts'
import { CodeLine } from './command.tsx'
import { sourceName } from './format/source-name.ts'
import css from './service-steps.module.css'

/** The most used services were the first to be supported. VIVIM's own export comes last. */
const services = sourceFacts
  .flatMap(({ source, steps }) => (steps ? { source, ...steps } : []))
  .sort((a, b) => Number(a.source === 'vivim') - Number(b.source === 'vivim'))

const isWindows = /Windows/.test(navigator.userAgent)

/** One disclosure for each service. */
export function ServiceSteps() {
  const text = useText()
  return (
    <ul className={css.services}>
      {services.map(({ source, messages, page, folder }) => (
        <li key={source}>
          <DisclosureProvider>
            <Disclosure className={css.name}>
              <ChevronRight size={16} aria-hidden />
              {sourceName(source, text)}
            </Disclosure>
            <DisclosureContent className={css.steps}>
              <ol>
                {messages.map((step) => (
                  <li key={step}>{text(`imports.steps.${step}` as MessageId)}</li>
                ))}
              </ol>
              {folder && <CodeLine line={isWindows ? folder.replace('~', '%USERPROFILE%').replaceAll('/', '\\') : folder} />}
              {page && (
                <p>
                  <a href={page} target="_blank" rel="noopener noreferrer">
                    {text('imports.steps.open', { service: sourceName(source, text) })}
                  </a>
                </p>
              )}
            </DisclosureContent>
          </DisclosureProvider>
        </li>
      ))}
    </ul>
  )
}
