/** Projects: the repositories, folders and services' projects that conversations belong to, and the rule of each. */
import { z } from 'zod'
import { entityPattern } from '../../ids.ts'
import { defineMethods } from '../../method.ts'
import { circleId } from '../../social/policy.ts'
import { conversationId, count, label, pageOf, source, time } from '../fields.ts'

export const projectId = z.string().regex(entityPattern).describe('A project.')
export const projectRules = ['usual', 'private', 'offer'] as const

const project = z
  .object({
    id: projectId,
    name: z.string().nullable().describe('Null for a service’s project whose export gave no name.'),
    repositories: z.array(
      z.object({
        remote: z.string().optional().describe('`host/owner/name` in lower case, without scheme, user or password.'),
        folder: z.string().optional().describe('Its main folder.'),
      }),
    ),
    folders: z.array(z.string()).describe('Folders that are in no repository.'),
    services: z.array(z.object({ source, id: z.string() })),
    rule: z.enum(projectRules),
    circle: circleId.optional(),
    assistantsSearchCircle: z.boolean().optional(),
    offersSummary: z.boolean().optional(),
    conversations: count,
    updated: time.nullable().describe('When its newest conversation changed.'),
  })
  .meta({ id: 'Project' })
export type Project = z.output<typeof project>

export const widenedTokens = z.array(z.object({ id: z.string(), name: z.string(), conversations: count }))

const effects = z
  .object({
    project: project.nullable().describe('The project that was changed or that received the conversations.'),
    madePrivate: count.describe('Conversations that become private.'),
    unanswered: count.optional().describe('Those of them that are private only until `projects.answer`.'),
    lifted: count.describe('Conversations that are no longer private.'),
    liftsPrivate: z.boolean().describe('True if the change needs `lift`.'),
    shares: z
      .array(z.object({ id: z.string(), title: z.string().nullable() }))
      .describe('Existing shares of the conversations that become private. They stay until you revoke them.'),
    widened: widenedTokens.describe('Tokens that are limited to a project and gain conversations. Needs the `admin` scope.'),
    movedFrom: z
      .array(z.object({ project: projectId.nullable(), conversations: z.array(conversationId) }))
      .optional()
      .describe('After the owner’s `projects.move`: the inputs of the moves that reverse it.'),
  })
  .meta({ id: 'ProjectChange' })
export type ProjectChange = z.output<typeof effects>

const question = z
  .object({
    id: z.string().regex(entityPattern),
    reason: z
      .enum(['place', 'folders', 'original', 'unplaced', 'unreadable', 'download', 'deleted'])
      .describe(
        '`place`: a folder or a remote may belong to `project`. `folders`: a session worked in too many to check. `original`: a copy’s original is not known. `unplaced`: sessions of `source` ran in unknown folders. `unreadable`: the folder `place` could not be read. `download`: the file `place` was imported from a downloads folder. `deleted`: a copy’s original was deleted.',
      ),
    place: z.string().optional(),
    source: source.optional(),
    project: z.object({ id: projectId, name: z.string().nullable() }).optional(),
    conversations: count.describe('How many are hidden until it is answered.'),
    newest: z.object({ id: conversationId, title: z.string().nullable() }),
  })
  .meta({ id: 'ProjectQuestion' })
export type Question = z.output<typeof question>

export const MAX_CONVERSATIONS = 10_000
export const conversationIds = z.array(conversationId).min(1).max(MAX_CONVERSATIONS)
const confirmation = {
  preview: z.boolean().optional().describe('Returns the effects, and changes nothing.'),
  lift: z.boolean().optional().describe('Confirms that the change may lift Private. Tokens cannot.'),
}

export const projects = defineMethods({
  'projects.list': {
    http: 'GET /api/v1/projects',
    shows: ['library', 'circle'],
    summary: 'Lists all projects, the most recently active or created first.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({
      private: z.literal(false).optional().describe('Leaves out private projects, and private conversations from the counts.'),
    }),
    output: pageOf(project),
    errors: [],
  },
  'projects.get': {
    http: 'GET /api/v1/projects/{project}',
    shows: ['library', 'circle'],
    summary: 'One project. The id of a merged project gives the project that it was merged into.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({
      project: projectId,
      private: z.literal(false).optional().describe('As for `projects.list`.'),
    }),
    output: project,
    errors: ['not-found'],
  },
  'projects.resolve': {
    http: 'POST /api/v1/project-lookups',
    summary: 'Finds the project of a folder on this computer.',
    kind: 'json',
    callers: 'local',
    reads: 'library',
    input: z.strictObject({
      folder: z.string().min(1).max(4096).describe('An absolute path.'),
      private: z.literal(false).optional().describe('As for `projects.list`.'),
    }),
    output: z.object({ project: project.nullable() }),
    errors: [],
  },
  'projects.create': {
    http: 'POST /api/v1/projects',
    summary: 'Creates an empty project.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'nothing',
    input: z.strictObject({ name: label }),
    output: project,
    errors: ['storage-full'],
  },
  'projects.update': {
    http: 'PATCH /api/v1/projects/{project}',
    summary: 'Renames a project, or sets its rule or circle. Tokens can only rename it or make it private.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    protective: true,
    reads: 'library',
    input: z.strictObject({
      project: projectId,
      name: label.optional(),
      rule: z.enum(projectRules).optional().describe('`offer` needs a circle.'),
      circle: circleId.nullable().optional(),
      assistantsSearchCircle: z.boolean().optional().describe('Turns off when the circle changes.'),
      offersSummary: z
        .boolean()
        .optional()
        .describe('Whether offers include the summary, with files, commits and errors. Turns off when the circle changes.'),
      ...confirmation,
    }),
    output: effects,
    errors: ['not-found', 'lifts-private', 'storage-full'],
  },
  'projects.merge': {
    http: 'POST /api/v1/projects/{project}/merge',
    summary: 'Merges a project into another, whose name, rule and circle then apply to both.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ project: projectId, into: projectId, ...confirmation }),
    output: effects,
    errors: ['not-found', 'lifts-private', 'storage-full'],
  },
  'projects.move': {
    http: 'POST /api/v1/project-moves',
    summary: 'Moves conversations into a project. Null returns them to the project that they were imported into.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ conversations: conversationIds, project: projectId.nullable(), ...confirmation }),
    output: effects,
    errors: ['not-found', 'lifts-private', 'storage-full'],
  },
  'projects.set-private': {
    http: 'POST /api/v1/private-conversations',
    summary: 'Makes single conversations private, or lifts that. Those of a private project stay private.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    protective: true,
    reads: 'library',
    input: z.strictObject({ conversations: conversationIds, private: z.boolean(), ...confirmation }),
    output: effects,
    errors: ['not-found', 'lifts-private', 'storage-full'],
  },
  'projects.questions': {
    http: 'GET /api/v1/private-questions',
    shows: ['library'],
    summary: 'Lists what may be private. Assistants and tokens cannot read it until it is answered.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: pageOf(question),
    errors: [],
  },
  'projects.answer': {
    http: 'POST /api/v1/private-questions/{question}',
    summary: 'Says whether what was asked about is private.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    protective: true,
    input: z.strictObject({ question: question.shape.id, private: z.boolean(), ...confirmation }),
    output: effects,
    errors: ['not-found', 'lifts-private', 'storage-full'],
  },
})
