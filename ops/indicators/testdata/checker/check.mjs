// Reads a STIX 2.1 bundle from standard input, and prints each property that breaks a rule of the model. The model has the common properties, identifiers, times,
// vocabularies, identities and extensions of STIX 2.1. It has no indicators and reports: of them the common properties are judged, and the required ones below.
import { readFileSync } from 'node:fs';
import * as model from '@mitre-attack/attack-data-model';

const own = { type: true, id: true };
const common = model.stixDomainObjectSchema.omit(own).strip();
const types = {
  identity: { name: model.nameSchema, identity_class: model.IdentityClassOV },
  indicator: { pattern: model.nonEmptyRequiredString, pattern_type: model.PatternTypeOV, valid_from: model.stixTimestampSchema, indicator_types: model.IndicatorTypeOV.array().min(1) },
  report: { name: model.nameSchema, published: model.stixTimestampSchema },
  'observed-data': { first_observed: model.stixTimestampSchema, last_observed: model.stixTimestampSchema },
  relationship: { relationship_type: model.nonEmptyRequiredString, source_ref: model.nonEmptyRequiredString, target_ref: model.nonEmptyRequiredString },
  'ipv4-addr': { value: model.nonEmptyRequiredString },
  'ipv6-addr': { value: model.nonEmptyRequiredString },
  'network-traffic': { start: model.stixTimestampSchema, protocols: model.nonEmptyRequiredString.array().min(1) },
  'marking-definition': { name: model.nameSchema, extensions: model.extensionsSchema },
};
const faults = [];
const judge = (schema, value, place) => {
  const result = schema.safeParse(value);
  if (!result.success) for (const i of result.error.issues) faults.push(`${place} ${i.path.join('.')}: ${i.message}`);
};
// An identifier is judged by its UUID, under a type that the model knows.
const identifier = (id, type) => {
  if (!id.startsWith(`${type}--`)) faults.push(`${id} is not the identifier of a ${type}`);
  judge(model.stixIdentifierSchema, id.replace(/^.*?--/, 'identity--'), id);
};

const bundle = JSON.parse(readFileSync(0, 'utf8'));
identifier(bundle.id, 'bundle');
const ids = new Set(bundle.objects.map((o) => o.id));
if (bundle.type !== 'bundle' || ids.size !== bundle.objects.length) faults.push('no bundle, or an id stands twice');
for (const o of bundle.objects) {
  identifier(o.id, o.type);
  const observable = /-(addr|traffic)$/.test(o.type);
  judge(observable ? common.omit({ created: true, modified: true }) : o.type === 'marking-definition' ? common.omit({ modified: true }) : common, o, o.type);
  if (!types[o.type]) faults.push(`${o.type}: this check does not know the type`);
  for (const [name, schema] of Object.entries(types[o.type] ?? {})) judge(schema, o[name], `${o.type}.${name}`);
  if (o.type === 'report' && !o.object_refs?.length) faults.push('the report refers to nothing');
  for (const ref of [o.created_by_ref, o.src_ref, o.dst_ref, o.source_ref, o.target_ref, ...(o.object_marking_refs ?? []), ...(o.object_refs ?? [])]) {
    if (ref && !ids.has(ref)) faults.push(`${o.type}: ${ref} is not in the bundle`);
  }
}
console.log(faults.join('\n'));
process.exit(faults.length > 0 ? 1 : 0);
