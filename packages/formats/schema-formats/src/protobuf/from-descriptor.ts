/** Turns a descriptor, which many clients send in base64 instead of text, into a syntax tree. */
import { type DescMessage, isFieldSet, type Message, type Registry } from '@bufbuild/protobuf';
import * as wkt from '@bufbuild/protobuf/wkt';
import { excerpt, refuse } from '../schema-error.ts';
import { optionNodesOf } from './options.ts';
import { scalarName } from './scalar-types.ts';
import {
  type Declaration,
  type EnumNode,
  type ExtendNode,
  type FieldNode,
  type FileNode,
  isEdition,
  jsonNameOf,
  type MessageNode,
  type OptionValue,
  type RangeNode,
  type Scope,
  type ServiceNode,
  type TypeName,
} from './syntax.ts';
import { Tokens } from './tokens.ts';

const { FieldDescriptorProto_Label: Label, FieldDescriptorProto_Type: Type } = wkt;
const visibilities = new Map<wkt.SymbolVisibility | undefined, Declaration['visibility']>([
  [wkt.SymbolVisibility.VISIBILITY_EXPORT, 'export'],
  [wkt.SymbolVisibility.VISIBILITY_LOCAL, 'local'],
]);

/** Custom options are left out unless `registry` has their extensions. */
export function fromDescriptor(file: wkt.FileDescriptorProto, registry?: Registry): FileNode {
  const syntax = syntaxOf(file);
  const [publicOnes, weakOnes] = [new Set(file.publicDependency), new Set(file.weakDependency)];
  return {
    ...scopeOf(file.messageType, file, []).scope,
    syntax,
    package: file.package === '' ? undefined : typeName(file.package).text,
    options: optionNodesOf(wkt.FileOptionsSchema, file.options, registry),
    imports: [
      ...file.dependency.map((path, index) => {
        return { path, modifier: publicOnes.has(index) ? 'public' : weakOnes.has(index) ? 'weak' : undefined, at: 0 };
      }),
      ...file.optionDependency.map((path) => ({ path, modifier: 'option', at: 0 })),
    ],
    services: file.service.map(serviceOf),
  };

  function declared(
    { name, options, visibility }: { name: string; options?: Message | undefined; visibility?: wkt.SymbolVisibility },
    schema: DescMessage,
  ): Declaration {
    if (!/^[A-Za-z_]\w*$/.test(name)) refuse('descriptor', `'${excerpt(name)}' is not a valid name`);
    return { name, at: 0, options: optionNodesOf(schema, options, registry), visibility: visibilities.get(visibility) };
  }

  function scopeOf(
    types: readonly wkt.DescriptorProto[],
    { enumType, extension }: Pick<wkt.DescriptorProto, 'enumType' | 'extension'>,
    own: readonly wkt.FieldDescriptorProto[],
    oneofs: readonly Declaration[] = [],
  ): { scope: Omit<Scope, 'options'>; fields: FieldNode[] } {
    const messages = new Map(types.map((type) => [type.name, messageOf(type)]));
    if (messages.size < types.length) refuse('descriptor', 'two messages have the same name');
    const fields = own.map((field) => fieldOf(field, messages, oneofs));
    const extended = new Map<string, ExtendNode>();
    for (const field of extension) {
      const node = extended.getOrInsertComputed(field.extendee, (name) => ({ extendee: typeName(name), fields: [] }));
      node.fields.push(fieldOf(field, messages, []));
    }
    return {
      scope: { messages: [...messages.values()], enums: enumType.map(enumOf), extends: [...extended.values()] },
      fields,
    };
  }

  function messageOf(message: wkt.DescriptorProto): MessageNode {
    const oneofs = message.oneofDecl.map((oneof) => declared(oneof, wkt.OneofOptionsSchema));
    const { scope, fields } = scopeOf(message.nestedType, message, message.field, oneofs);
    return {
      ...declared(message, wkt.MessageOptionsSchema),
      ...scope,
      fields,
      oneofs,
      reserved: reservedOf(message, 1),
      extensions: message.extensionRange.map(({ start, end, options }) => ({
        ranges: [rangeOf(start, end - 1)],
        options: optionNodesOf(wkt.ExtensionRangeOptionsSchema, options, registry),
      })),
    };
  }

  /** Converts a field. If it is a proto2 group, its message moves from `messages` into the field. */
  function fieldOf(
    field: wkt.FieldDescriptorProto,
    messages: Map<string, MessageNode>,
    oneofs: readonly Declaration[],
  ): FieldNode {
    const has = (name: 'oneofIndex' | 'defaultValue' | 'jsonName'): boolean =>
      isFieldSet(field, wkt.FieldDescriptorProtoSchema.field[name]);
    const oneof = has('oneofIndex') && !field.proto3Optional ? oneofs[field.oneofIndex] : undefined;
    const isOptional = field.proto3Optional || (oneof === undefined && syntax !== 'proto3' && !isEdition(syntax));
    const singular = field.label === Label.REQUIRED ? 'required' : isOptional ? 'optional' : undefined;
    const group = field.type === Type.GROUP ? messages.get(field.typeName.replace(/^.*\./s, '')) : undefined;
    if (group !== undefined) messages.delete(group.name);
    return {
      ...declared(field, wkt.FieldOptionsSchema),
      label: field.label === Label.REPEATED ? 'repeated' : singular,
      type: typeName(field.typeName === '' ? scalarName(field.type) : field.typeName),
      mapKey: undefined,
      number: field.number,
      oneof,
      group,
      default: has('defaultValue') ? defaultOf(field) : undefined,
      // Some compilers fill in every JSON name and others only the written ones. Both must give the same text.
      jsonName:
        has('jsonName') && field.extendee === '' && field.jsonName !== jsonNameOf(field.name)
          ? field.jsonName
          : undefined,
    };
  }

  function enumOf(node: wkt.EnumDescriptorProto): EnumNode {
    const values = node.value.map((value) => ({
      ...declared(value, wkt.EnumValueOptionsSchema),
      number: value.number,
    }));
    return { ...declared(node, wkt.EnumOptionsSchema), values, reserved: reservedOf(node, 0) };
  }

  function serviceOf(service: wkt.ServiceDescriptorProto): ServiceNode {
    const methods = service.method.map((method) => ({
      ...declared(method, wkt.MethodOptionsSchema),
      input: { stream: method.clientStreaming, type: typeName(method.inputType) },
      output: { stream: method.serverStreaming, type: typeName(method.outputType) },
    }));
    return { ...declared(service, wkt.ServiceOptionsSchema), methods };
  }
}

function syntaxOf({ syntax, edition }: wkt.FileDescriptorProto): FileNode['syntax'] {
  if (syntax === '') return undefined;
  if (syntax === 'proto2' || syntax === 'proto3') return syntax;
  if (syntax === 'editions' && edition === wkt.Edition.EDITION_2023) return '2023';
  if (syntax === 'editions' && edition === wkt.Edition.EDITION_2024) return '2024';
  return refuse('descriptor', 'only proto2, proto3 and the editions 2023 and 2024 are supported');
}

function typeName(text: string): TypeName {
  return /^[\w.]+$/.test(text) ? { text, at: 0 } : refuse('descriptor', `'${excerpt(text)}' is not a valid name`);
}

const rangeOf = (from: number, to: number): RangeNode => ({ from, to: to === from ? undefined : to });

function reservedOf(node: wkt.DescriptorProto | wkt.EnumDescriptorProto, excluded: number): (RangeNode | string)[][] {
  return [
    ...node.reservedRange.map(({ start, end }) => [rangeOf(start, end - excluded)]),
    ...node.reservedName.map((name) => [typeName(name).text]),
  ];
}

function defaultOf({ type, defaultValue }: wkt.FieldDescriptorProto): OptionValue {
  if (type === Type.STRING) return { kind: 'string', bytes: Buffer.from(defaultValue) };
  return new Tokens(type === Type.BYTES ? `"${defaultValue}"` : defaultValue).value(0);
}
